/**
 * A malfunction is an injection, a heal or a restart that failed through pitchpole, its fault agent or the engine. It may leave the
 * system in any state, so no violation after it counts. Neither does one after a program has asked for something that the simulator lacks,
 * or after an uncaught error has left a client in an unknown state.
 */

import { formatDuration } from '../measure/format.ts';
import type { History, NodeEvent } from '../model/types.ts';
import { type Anomaly, unknown, type Verdict } from '../model/verdict.ts';
import { defined } from '../util/defined.ts';

/** Its time is the start of what failed, and its data says how. */
export const malfunctionNote = 'malfunction';

/** Its data is what the simulator lacks, such as "the system call `inotify_init1`". */
export const unsimulatedNote = 'not-simulated';

/** Its data says which client has thrown what. */
export const clientErrorNote = 'client-error';

/** The notes after which no violation counts, with their causes. */
const causes: Readonly<Record<string, string>> = {
  [malfunctionNote]: 'a failure of pitchpole or Docker',
  [unsimulatedNote]: 'a gap of the simulator',
  [clientErrorNote]: 'an uncaught error of the client',
};

export function describeClientError({ events }: History): string | undefined {
  const note = events.find(({ kind, name }) => kind === 'note' && name === clientErrorNote);
  const advice =
    'In the config file, give each connection or pool a listener for its `error` event, and await or catch each promise';
  return note && `after ${formatDuration(note.at)}, ${note.data}. ${advice}`;
}

/** Ends a trial that could not go on. Its data is the reason. */
export const stoppedNote = 'trial-stopped';

/** Names what the nodes have asked for and the simulator lacks, if anything. */
export function describeUnsimulated({ events }: History): string | undefined {
  const notes = events.filter(({ kind, name }) => kind === 'note' && name === unsimulatedNote);
  const listOf = (items: readonly unknown[]): string => [...new Set(items)].sort().join(', ');
  if (notes.length === 0) return undefined;
  return `the simulator lacks ${listOf(notes.map(({ data }) => data))}, which ${listOf(notes.map(({ node }) => node))} asked for`;
}

export const firstMalfunction = ({ events }: History): NodeEvent | undefined =>
  events.find(({ kind, name }) => kind === 'note' && name === malfunctionNote);

export const describeMalfunction = ({ at, data }: NodeEvent): string =>
  `pitchpole or Docker failed after ${formatDuration(at)}, so nothing later counts against the system: ${data}`;

/** The verdicts of `check`, with only those anomalies that the history already showed before a malfunction. */
export function excludingMalfunction(
  history: History,
  check: (history: History) => readonly Verdict[],
): readonly Verdict[] {
  const verdicts = check(history);
  const malfunction = history.events.find(({ kind, name = '' }) => kind === 'note' && Object.hasOwn(causes, name));
  if (malfunction === undefined || verdicts.every(({ valid }) => valid !== 'invalid')) return verdicts;
  const cause = causes[malfunction.name ?? ''];
  const before = historyBefore(malfunction, history);
  // This alone is not enough: to a checker, a history that ends early may seem to lack a delivery or a recovery.
  const earlier = check(before).flatMap(({ anomalies }) => anomalies.map(identityOf));
  const hasReturned = (index: number): boolean => before.operations[index]?.returnedAt !== undefined;
  function stands(anomaly: Anomaly): boolean {
    const { at, operations } = anomaly;
    const isDatedBefore = at === undefined ? operations.length > 0 : at < before.endedAt;
    return isDatedBefore && operations.every(hasReturned) && earlier.includes(identityOf(anomaly));
  }
  return verdicts.map((verdict) => {
    if (verdict.valid !== 'invalid') return verdict;
    const anomalies = verdict.anomalies.filter(stands);
    const [first] = anomalies;
    if (first === undefined)
      return {
        ...verdict,
        ...unknown(verdict.checker, `not counted, because ${cause} may explain it: ${verdict.summary}`),
      };
    return anomalies.length === verdict.anomalies.length ? verdict : { ...verdict, anomalies, summary: first.because };
  });
}

const identityOf = ({ name, id, at, operations }: Anomaly): string => JSON.stringify([name, id, at, operations]);

function historyBefore({ at: end }: NodeEvent, history: History): History {
  return {
    ...history,
    operations: history.operations
      .filter(({ calledAt }) => calledAt < end)
      .map(({ returnedAt, ...operation }) =>
        returnedAt !== undefined && returnedAt < end
          ? { ...operation, returnedAt }
          : { ...operation, completion: { type: 'info', error: 'no answer yet' } },
      ),
    faults: history.faults.filter(({ from }) => from <= end),
    events: history.events.filter(({ at }) => at < end),
    ...defined({ calls: history.calls?.filter(({ sentAt }) => sentAt < end) }),
    observations: history.observations.filter(({ at }) => at < end),
    endedAt: end,
  };
}

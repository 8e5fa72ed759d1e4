/**
 * An index is another way to read its table. A search returns exactly the rows that match, each once, at the latest after `lag`.
 * The table itself returns the last acknowledged write.
 *
 * This history fails with `stale-entry`:
 *
 *     write k = 1  ok
 *     write k = 2  ok
 *     find 1       [k]
 */

import { formatCount, formatDuration } from '#harness/core/measure/format';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import type { Candidate, Given } from '../parts/definition.ts';
import { endOf, injected, isOk } from '../parts/history.ts';
import { hasSucceeded } from '../parts/hooks.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { namingLosses } from '../parts/rows/losses.ts';
import { freshReads, writtenValues } from '../parts/rows/reads.ts';
import { watches } from '../parts/watches/rule.ts';
import { lagOf, type Promises } from './options.ts';
import { rebuildsIn } from './rebuild-hook.ts';
import { atomicBatches } from './rules/batches.ts';
import { rowByRow } from './rules/bulk.ts';
import { mismatchesOf } from './rules/mismatches.ts';

export const model = ({ promises, service, has }: Given<Promises>): Checker[] => [
  ...rulesOnRows({ promises, service, has }),
  ...(promises.atomicBatches ? [atomicBatches] : []),
];

const rulesOnRows = ({ promises, service, has }: Pick<Given<Promises>, 'promises' | 'service' | 'has'>): Checker[] =>
  [
    ...(promises.lag === undefined ? [] : [entries(promises)]),
    ...(lagOf(promises) > 0 ? [indexLag(promises, recoveryTime(service))] : []),
    writtenValues,
    namingLosses(freshReads),
    ...(has('watch') ? [watches] : []),
  ].map((rule) => ({ ...rule, check: (history) => rule.check(rowByRow(history)) }));

export function candidates({ promises }: Given<Promises>, history: History): Candidate[] {
  const all = searchesOf(history, { ...promises, searchableDuringRebuild: true });
  const metRebuild = all.length > searchesOf(history, promises).length;
  return metRebuild
    ? [{ promise: 'searchableDuringRebuild', value: true, rule: lagOf(promises) > 0 ? 'lag' : name }]
    : [];
}

const name = 'entries';
const maxReported = 5;

export const entries = (promises: Promises): Checker => ({
  name,
  check(history) {
    const searches = searchesOf(history, promises);
    if (searches.length === 0) return abstained(name, 'no search succeeded');
    const mismatches = mismatchesOf(history, searches).filter(
      ({ kind }) => lagOf(promises) === 0 || kind === 'Phantom',
    );
    const anomalies = groupsOf(mismatches, ({ kind }) => kind)
      .flatMap((same) => same.slice(0, maxReported))
      .map(({ kind, seen, key, search, operations }) => ({
        name: `${kind.toLowerCase()}-entry`,
        because: `${kind} entry: ${seen}.`,
        keys: [key],
        operations,
        at: endOf(search),
      }));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    const outcome =
      lagOf(promises) === 0 ? 'agreed with the table' : 'returned only rows that had matched at some time';
    return valid(name, `every search ${outcome} (${formatCount(searches.length)} in all)`);
  },
});

/** From each crash until the index must have caught up. */
export const lagPausesOf = (history: History, recovery: Nanos): { readonly from: Nanos; readonly until: Nanos }[] =>
  injected(history, 'kill', 'power', 'torn-write', 'stop', 'disk-slow').map(({ from, until }) => ({
    from,
    until: until + recovery,
  }));

/** @param recovery the time to catch up after a crash */
export const indexLag = (promises: Promises, recovery: Nanos): Checker =>
  limit({
    promise: 'lag',
    atMost: lagOf(promises),
    margin: transitMargin,
    unit: 'time',
    anomaly: 'stale-index',
    measure(history) {
      const rebuilds = promises.searchableDuringRebuild ? [] : rebuildsIn(history);
      const pauses = [...rebuilds, ...lagPausesOf(history, recovery)];
      const pausedUntil = runningMax(
        pauses.toSorted((a, b) => a.from - b.from),
        ({ until }) => until,
      );
      const lags = mismatchesOf(history, searchesOf(history, promises)).map(({ since, search, seen, operations }) => {
        const from = Math.max(
          since,
          pausedUntil((pause) => pause.from <= endOf(search)),
        );
        const to = search.calledAt;
        return { value: to - from, from, to, operations, seen: `after ${formatDuration(to - since)}, ${seen}` };
      });
      return [
        { value: 0, from: 0, to: 0, seen: 'no search was behind the table, apart from crashes and rebuilds' },
        ...lags,
      ];
    },
  });

/** An interrupted rebuild lasts until the next one succeeds. */
function searchesOf(history: History, { searchableDuringRebuild }: Promises): Operation[] {
  const rebuilds = searchableDuringRebuild ? [] : rebuildsIn(history);
  return history.operations.filter((one) => {
    if (!['find', 'range'].includes(one.action) || !isOk(one)) return false;
    const last = rebuilds[countWhile(rebuilds, ({ from }) => from < endOf(one)) - 1];
    return last === undefined || (hasSucceeded(last) && last.until <= one.calledAt);
  });
}

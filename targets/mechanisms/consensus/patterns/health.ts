/**
 * What a cluster owes its users where no fault excuses it: whoever leads goes on leading, a decision is quick, and in the end every member
 * has what was decided. A bug that loses nothing shows here: a follower that never catches up, or entries that wait for a heartbeat.
 */
import type {
  Fault,
  History,
  Json,
  Nanos,
  NodeEvent,
  NodeId,
  Operation,
} from '../../../../harness/core/model/types.ts';
import { stallNote } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { numberField } from '../../parts/fields.ts';
import { reference } from '../settings.ts';

const name = 'health';

/** So many election timeouts long what a fault has left behind may be felt. */
const recoveries = 5;
/** A node that stood still for less is not missed. */
const noticed = 40;
/** The document's "5-50ms per decision": half of them have to be far below, where nothing is wrong. */
const promptly: Nanos = 25_000_000;
/** Fewer decisions in calm tell nothing of the usual one. */
const fewest = 8;
/** Heartbeats tell followers what was decided, each a little later. */
const lag: Nanos = 400_000_000;

export const health: Checker = {
  name,
  check(history) {
    // On a busy machine a heartbeat may come late without any fault.
    if (history.header.world !== 'sim') return abstained(name, 'judged in the simulator only');
    const isCalm = calmOf(history);
    const anomalies = [...needless(history, isCalm), ...late(history, isCalm), ...leftBehind(history)];
    if (anomalies.length > 0) return invalid(name, anomalies, `${anomalies[0]?.because}`);
    return valid(name, 'leaders stayed, decisions were quick, and every member has them');
  },
};

type Calm = (from: Nanos, until: Nanos) => boolean;

/** Somebody leads, and all faults, deaths and long stalls are over, with what they leave behind. */
function calmOf({ header, events, faults, observations, endedAt }: History): Calm {
  const recovery = recoveries * 1e6 * Number(header.variant.electionTimeoutMs ?? reference.electionTimeoutMs);
  const led = observations.filter(({ leads }) => leads !== undefined).map(({ at }) => at);
  // That nodes start disturbs nobody before there is a leader.
  const [first = endedAt] = led;
  const disturbed = [
    ...events
      .filter((event) => event.at > first && disturbs(event))
      .map(({ at }) => [at - recovery, at + recovery] as const),
    ...faults.filter(isReal).map(({ from, until = endedAt }) => [from, until + recovery] as const),
  ];
  return (from, until) =>
    led.some((at) => at <= from && at >= from - lag / 2) &&
    disturbed.every(([begin, end]) => until < begin || from > end);
}

/** A change of members counts as a fault from when it is done; a leader that removes itself has left before that. */
const disturbs = (event: NodeEvent): boolean =>
  event.kind !== 'note' || event.name === 'members' || stalledMs(event) > noticed;

const isReal = ({ skipped }: Fault): boolean => skipped === undefined;

/** Who hears a leader does not stand for election. */
function needless({ events }: History, isCalm: Calm): Anomaly[] {
  const one = events.find(
    (event) => event.kind === 'note' && event.name === 'candidate' && isCalm(event.at - lag, event.at),
  );
  if (one === undefined) return [];
  const because = `${one.node} stood for election after ${inMs(one.at)}, though there was a leader and no fault.`;
  return [{ name: 'needless-election', because, operations: [], at: one.at }];
}

function late({ header, operations, events }: History, isCalm: Calm): Anomaly[] {
  const calm = operations.filter(
    ({ completion, calledAt, returnedAt }) =>
      completion.type === 'ok' && returnedAt !== undefined && isCalm(calledAt, returnedAt),
  );
  const { batchMs, requestMs, mostWaiting } = { ...reference, ...header.variant };
  // Where a request takes its time, those that wait before one take as much each.
  const patience =
    promptly + 2e6 * Number(batchMs ?? 0) + 1e6 * Number(requestMs ?? 0) * (1 + Number(mostWaiting ?? 0));
  const stalls = events.filter(({ name: note }) => note === stallNote);
  return [true, false].flatMap((reads): Anomaly[] => {
    const times = oneAtATime(calm.filter(({ action }) => (action === 'read') === reads))
      .filter((operation) => !stalls.some((stall) => overlaps(stall, operation)))
      .map(tookOf)
      .sort((a, b) => a - b);
    const median = times[Math.floor(times.length / 2)];
    if (median === undefined || times.length < fewest || median <= patience) return [];
    const because = `Half of ${times.length} ${reads ? 'reads' : 'decisions'} took more than ${inMs(median)} without any fault; ${inMs(patience)} are enough.`;
    return [{ name: 'slow-decision', because, operations: [] }];
  });
}

/** Calls that are under way together wait for the same message or sync: however many they are, they are one sample. */
function oneAtATime(operations: readonly Operation[]): Operation[] {
  const apart: Operation[] = [];
  for (const one of operations) if (one.calledAt >= (apart.at(-1)?.returnedAt ?? 0)) apart.push(one);
  return apart;
}

const overlaps = (stall: NodeEvent, { calledAt, returnedAt = calledAt }: Operation): boolean =>
  stall.at <= returnedAt && stall.at + 1e6 * stalledMs(stall) >= calledAt;

const stalledMs = ({ name: note, data = null }: NodeEvent): number =>
  note === stallNote ? numberField(data, 'ms', 0) : 0;

const tookOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt - calledAt;

/** In the end, with all faults long healed, each member knows what was decided a while before. */
function leftBehind({ observations, events, faults, endedAt }: History): Anomaly[] {
  const late = endedAt - 1_000_000_000;
  if (faults.some((fault) => isReal(fault) && (fault.until ?? endedAt) > late)) return [];
  if (events.some((event) => event.at > late && disturbs(event))) return [];
  const lasts = new Map<NodeId, Json>();
  let decided = 0;
  let members: readonly NodeId[] = [];
  for (const { at, node, state, leads } of observations) {
    lasts.set(node, state);
    if (at <= endedAt - lag) decided = Math.max(decided, numberField(state, 'commit', 0));
    if (leads !== undefined) members = (state as { readonly members?: readonly NodeId[] } | null)?.members ?? members;
  }
  return members.flatMap((node): Anomaly[] => {
    const applied = numberField(lasts.get(node) ?? null, 'applied', 0);
    if (applied >= decided) return [];
    const because = `${node} has applied ${applied} entries in the end, and ${decided} were decided long before.`;
    return [{ name: 'left-behind', because, operations: [] }];
  });
}

const inMs = (time: Nanos): string => `${Math.round(time / 1e6)} ms`;

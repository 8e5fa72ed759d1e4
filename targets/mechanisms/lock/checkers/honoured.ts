/**
 * Checks that leases are honoured. Without faults:
 *
 * - a holder can write and release under its lease (`lease-not-honoured`);
 * - reads succeed (`unread`);
 * - a free lock is granted to a waiting client (`idle-lock`).
 *
 * Under any fault:
 *
 * - an acknowledged release took effect (`not-released`);
 * - every value read was written (`invented-write`), and appears once (`doubled-write`).
 *
 * Only the simulator's timing is exact enough to prove that a lease was valid or a lock was free.
 */

import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { formatDuration } from '../../../../harness/core/measure/format.ts';
import { isDisturbed } from '../../../../harness/core/measure/phases.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, NodeEvent, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';

const name = 'honoured';

/** Allows for network and disk latency, and for a holder's work on a write. */
const slackOf = (history: History): Nanos => milliseconds(300) + 2 * longestStall(history);

/** The margin covers a restarted lock's grace period, and messages from that time that are still in flight. */
const isFaultFree = (history: History, from: Nanos, to: Nanos, besides: readonly string[] = ['lull']): boolean =>
  !isDisturbed(history, { from, to }, { after: milliseconds(3000), besides });

/** After these faults, the time at which the lock must grant again is known. */
const restarts = ['lull', 'power', 'kill'];

export const honoured: Checker = {
  name,
  check(history) {
    if (history.header.world !== 'sim') return abstained(name, "this check needs the simulator's exact timing");
    const anomalies = [...refusals(history), ...waits(history), ...releases(history), ...unexpectedValues(history)];
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 10), anomalies[0]?.because ?? '');
    return valid(name, 'without faults, every lease was honoured and no client waited for a free lock');
  },
};

interface Lease {
  readonly from: Nanos;
  /** The lease is certainly valid until this time, by the holder's own clock. */
  readonly until: Nanos;
}

const leaseOf = ({ calledAt, completion }: Operation): Lease => {
  const output = completion.type === 'ok' ? completion.output : null;
  const durationMs = numberField(output, 'ttlMs', 0) + numberField(output, 'waitedMs', 0);
  return { from: calledAt, until: calledAt + milliseconds(durationMs) };
};

function* refusals(history: History): Iterable<Anomaly> {
  const slack = slackOf(history);
  const held = new Map<string, Lease>();
  for (const operation of history.operations.toSorted((a, b) => a.calledAt - b.calledAt)) {
    const { action, completion, process, key, index, node, calledAt, returnedAt = history.endedAt } = operation;
    const holder = `${process} ${key}`;
    const lease = action === 'read' ? { from: calledAt, until: Number.POSITIVE_INFINITY } : held.get(holder);
    if (action === 'acquire' && completion.type === 'ok') held.set(holder, leaseOf(operation));
    else if (action === 'acquire' || action === 'release') held.delete(holder);
    if (action === 'acquire' || completion.type === 'ok' || lease === undefined) continue;
    if (calledAt + slack > lease.until || !isFaultFree(history, lease.from, returnedAt)) continue;
    const why = action === 'read' ? 'long after the last fault' : 'under a valid lease and without any fault';
    yield {
      name: action === 'read' ? 'unread' : 'lease-not-honoured',
      because: `${node} failed to perform \`${action}\` (operation ${index}: ${completion.error}) ${why}.`,
      operations: [index],
      at: returnedAt,
    };
  }
}

function* releases({ operations, events }: History): Iterable<Anomaly> {
  const tokens = new Map<string, number>();
  const released = new Set(
    events.filter(({ name: note }) => note === 'released').map(({ data = null }) => numberField(data, 'token', 0)),
  );
  for (const operation of operations.toSorted((a, b) => a.calledAt - b.calledAt)) {
    const { action, completion, process, key, index, node, calledAt } = operation;
    const holder = `${process} ${key}`;
    if (action === 'acquire' && completion.type === 'ok')
      tokens.set(holder, numberField(completion.output, 'token', 0));
    const token = tokens.get(holder);
    if (action !== 'release' || completion.type !== 'ok' || token === undefined || released.has(token)) continue;
    const because = `${node} acknowledged the release of token ${token} (operation ${index}), but the lock never released it.`;
    yield { name: 'not-released', because, operations: [index], at: calledAt };
  }
}

function* unexpectedValues({ operations }: History): Iterable<Anomaly> {
  const written = new Set(
    operations.filter(({ action }) => action === 'write').map(({ key, input }) => `${key} ${JSON.stringify(input)}`),
  );
  for (const { action, completion, key, index, calledAt } of operations) {
    if (action !== 'read' || completion.type !== 'ok' || !Array.isArray(completion.output)) continue;
    const values = completion.output.map((entry) => JSON.stringify(Array.isArray(entry) ? entry[1] : entry));
    const invented = values.find((value) => !written.has(`${key} ${value}`));
    const doubled = values.find((value, place) => values.indexOf(value) !== place);
    const location = { operations: [index], at: calledAt };
    const read = `Operation ${index} read`;
    if (invented !== undefined)
      yield { ...location, name: 'invented-write', because: `${read} ${invented}, which was never written.` };
    if (doubled !== undefined)
      yield { ...location, name: 'doubled-write', because: `${read} ${doubled} twice, but it was written once.` };
  }
}

/** The intervals in which each lock was held, according to the lock service's events. */
function tenuresOf({ events }: History): ReadonlyMap<string, readonly Lease[]> {
  const tenures = new Map<string, Lease[]>();
  const notes = events.filter(({ kind }) => kind === 'note');
  for (const { name: note, at, data = null } of notes) {
    if (note !== 'granted') continue;
    const key = String(field(data, 'key'));
    const token = numberField(data, 'token', 0);
    const over = notes.find(
      (other) =>
        (other.name === 'released' || other.name === 'expired') &&
        other.at >= at &&
        numberField(other.data ?? null, 'token', 0) === token,
    );
    const until = Math.min(over?.at ?? Number.POSITIVE_INFINITY, at + milliseconds(numberField(data, 'ttlMs', 0)));
    tenures.set(key, [...(tenures.get(key) ?? []), { from: at, until }]);
  }
  return tenures;
}

/** The intervals after each start of the lock service, during which it waits for earlier leases to expire. */
function gracePeriodsOf({ events, header }: History): readonly Lease[] {
  const longest = milliseconds(numberField(header.facts ?? {}, 'maximumTtlMs', 0));
  return events.filter(isLockEvent('started')).map(({ at }) => ({ from: at, until: at + longest }));
}

const isLockEvent =
  (...kinds: readonly NodeEvent['kind'][]) =>
  ({ node, kind }: NodeEvent): boolean =>
    node.startsWith('l') && kinds.includes(kind);

function* waits(history: History): Iterable<Anomaly> {
  const slack = slackOf(history);
  const tenures = tenuresOf(history);
  const gracePeriods = gracePeriodsOf(history);
  const crashes = history.events.filter(isLockEvent('killed', 'crashed', 'power-cut')).map(({ at }) => at);
  for (const { action, key = '', index, node, calledAt, returnedAt = history.endedAt } of history.operations) {
    if (action !== 'acquire' || returnedAt - calledAt <= slack) continue;
    // A lock service loses its queue when it crashes, and receives no requests while it is down.
    const up = gracePeriods.findLast(({ from }) => from <= calledAt)?.from ?? -1;
    const isEarly = up < 0 && gracePeriods.length > 0;
    const isForgotten = isEarly || crashes.some((at) => at <= returnedAt && at > up);
    if (isForgotten || !isFaultFree(history, calledAt, returnedAt, restarts)) continue;
    const held = heldWithin([...(tenures.get(key) ?? []), ...gracePeriods], calledAt, returnedAt);
    const free = returnedAt - calledAt - held;
    if (free <= slack) continue;
    yield {
      name: 'idle-lock',
      because: `Idle lock: ${node} waited for ${key} (operation ${index}) although it was free for ${formatDuration(free)}.`,
      operations: [index],
      at: returnedAt,
    };
  }
}

const heldWithin = (tenures: readonly Lease[], from: Nanos, to: Nanos): Nanos =>
  tenures.reduce((sum, tenure) => sum + Math.max(0, Math.min(tenure.until, to) - Math.max(tenure.from, from)), 0);

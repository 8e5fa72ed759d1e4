/**
 * What a lease is good for while nothing is at fault: under it the holder may write and give it back (`lease-not-honoured`), what was
 * written can be read (`unread`), and a lock that nobody holds is granted to whoever waits for it (`idle-lock`). And whatever the
 * faults: who is told that a lease was given back can rely on it (`not-released`), and what is read was written
 * (`invented-write`), and once (`doubled-write`).
 *
 * Only the simulator's times are exact enough to say that a lease was certainly in force, and a lock certainly free.
 */
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { isDisturbed } from '../../../../harness/core/measure/series.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos, NodeEvent, Operation } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';

const name = 'honoured';

/** For the way to the nodes and their disks, and for a holder's work on a write. */
const slackOf = (history: History): Nanos => milliseconds(300) + 2 * longestStall(history);

/** A lock that was down grants nothing for the longest lease, and messages of that time may still be under way. */
const isCalm = (history: History, from: Nanos, to: Nanos, besides: readonly string[] = ['lull']): boolean =>
  !isDisturbed(history, { from, to }, { after: milliseconds(3000), besides });

/** After these it is known from when on the lock has to grant again. */
const restarts = ['lull', 'power', 'kill'];

export const honoured: Checker = {
  name,
  check(history) {
    if (history.header.world !== 'sim') return abstained(name, 'not judged: only the simulator tells times exactly');
    const anomalies = [...refusals(history), ...waits(history), ...releases(history), ...inventions(history)];
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 10), anomalies[0]?.because ?? '');
    return valid(name, 'in calm every lease was honoured, and no free lock was waited for');
  },
};

interface Lease {
  readonly from: Nanos;
  /** Until then it is certainly in force by the holder's own count. */
  readonly until: Nanos;
}

const leaseOf = ({ calledAt, completion }: Operation): Lease => {
  const output = completion.type === 'ok' ? completion.output : null;
  const lastsMs = numberField(output, 'ttlMs', 0) + numberField(output, 'waitedMs', 0);
  return { from: calledAt, until: calledAt + milliseconds(lastsMs) };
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
    if (calledAt + slack > lease.until || !isCalm(history, lease.from, returnedAt)) continue;
    const why =
      action === 'read' ? 'long after the last fault' : 'under a lease that was in force, and without any fault';
    yield {
      name: action === 'read' ? 'unread' : 'lease-not-honoured',
      because: `${node} did not perform \`${action}\` (operation ${index}: ${completion.error}) ${why}.`,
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
    const because = `${node} said that the lease with token ${token} was given back (operation ${index}), and the lock knows nothing of it.`;
    yield { name: 'not-released', because, operations: [index], at: calledAt };
  }
}

function* inventions({ operations }: History): Iterable<Anomaly> {
  const written = new Set(
    operations.filter(({ action }) => action === 'write').map(({ key, input }) => `${key} ${JSON.stringify(input)}`),
  );
  for (const { action, completion, key, index, calledAt } of operations) {
    if (action !== 'read' || completion.type !== 'ok' || !Array.isArray(completion.output)) continue;
    const values = completion.output.map((entry) => JSON.stringify(Array.isArray(entry) ? entry[1] : entry));
    const invented = values.find((value) => !written.has(`${key} ${value}`));
    const doubled = values.find((value, place) => values.indexOf(value) !== place);
    const told = { operations: [index], at: calledAt };
    const read = `Operation ${index} read`;
    if (invented !== undefined)
      yield { ...told, name: 'invented-write', because: `${read} ${invented}, which nobody had written.` };
    if (doubled !== undefined)
      yield { ...told, name: 'doubled-write', because: `${read} ${doubled} twice, which was written once.` };
  }
}

/** Times in which each lock was held, as the lock itself noted them. */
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

/** From the start of a lock that had been down, until those leases have run out that it may have forgotten. */
function reopeningsOf({ events, header }: History): readonly Lease[] {
  const longest = milliseconds(numberField(header.facts ?? {}, 'maximumTtlMs', 0));
  return events.filter(isLocks('started')).map(({ at }) => ({ from: at, until: at + longest }));
}

const isLocks =
  (...kinds: readonly NodeEvent['kind'][]) =>
  ({ node, kind }: NodeEvent): boolean =>
    node.startsWith('l') && kinds.includes(kind);

function* waits(history: History): Iterable<Anomaly> {
  const slack = slackOf(history);
  const tenures = tenuresOf(history);
  const reopenings = reopeningsOf(history);
  const deaths = history.events.filter(isLocks('killed', 'crashed', 'power-cut')).map(({ at }) => at);
  for (const { action, key = '', index, node, calledAt, returnedAt = history.endedAt } of history.operations) {
    if (action !== 'acquire' || returnedAt - calledAt <= slack) continue;
    // A lock that dies forgets who waits for it, and hears of nobody while it is down, or before it has started.
    const up = reopenings.findLast(({ from }) => from <= calledAt)?.from ?? -1;
    const isEarly = up < 0 && reopenings.length > 0;
    const isForgotten = isEarly || deaths.some((at) => at <= returnedAt && at > up);
    if (isForgotten || !isCalm(history, calledAt, returnedAt, restarts)) continue;
    const held = heldWithin([...(tenures.get(key) ?? []), ...reopenings], calledAt, returnedAt);
    const free = returnedAt - calledAt - held;
    if (free <= slack) continue;
    yield {
      name: 'idle-lock',
      because: `${node} waited for the lock ${key} (operation ${index}) while nobody held it for ${Math.round(free / 1e6)} ms.`,
      operations: [index],
      at: returnedAt,
    };
  }
}

const heldWithin = (tenures: readonly Lease[], from: Nanos, to: Nanos): Nanos =>
  tenures.reduce((sum, one) => sum + Math.max(0, Math.min(one.until, to) - Math.max(one.from, from)), 0);

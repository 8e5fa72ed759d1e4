/**
 * Checks the four session guarantees (Terry et al., PDIS 1994) on each register: a client never goes back to a version older
 * than one that it read or wrote, whichever replica it uses next.
 *
 * Each guarantee orders the versions of two operations in a session. Replicas may lag, but there is one order of versions, so a
 * cycle proves that a guarantee was violated. Values must be unique per key, so that each read identifies its write.
 */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { byKey } from './weak-consistency.ts';

export const sessionGuarantees = [
  'monotonic-reads',
  'read-your-writes',
  'monotonic-writes',
  'writes-follow-reads',
] as const;
export type SessionGuarantee = (typeof sessionGuarantees)[number];

export interface SessionOptions {
  /**
   * The guarantees to check: `monotonic-reads`, `read-your-writes`, `monotonic-writes` and `writes-follow-reads`.
   * Default: all four.
   */
  readonly guarantees?: readonly SessionGuarantee[];
}

const name = 'sessions';

export const sessions = ({ guarantees = sessionGuarantees }: SessionOptions = {}): Checker => ({
  name,
  check: ({ operations }: History): Verdict => {
    const other = operations.find(({ action }) => !['read', 'write', 'cas'].includes(action));
    if (other !== undefined)
      return unknown(name, `this checker supports only read, write and cas, not ${other.action}`);
    const anomalies: Anomaly[] = [];
    let steps = 0;
    for (const group of byKey(operations)) {
      const key = group[0]?.key ?? 'the register';
      const repeated = valueWrittenTwice(group);
      if (repeated !== undefined)
        return unknown(name, `${repeated} was written to ${key} more than once, so a read does not identify its write`);
      const orders = ordersOf(group, guarantees);
      steps += orders.length;
      const cycle = shortestCycle(orders);
      if (cycle !== undefined) anomalies.push(anomalyOf(key, cycle));
    }
    if (anomalies.length > 0) return invalid(name, anomalies, anomalies[0]?.because ?? '');
    if (steps === 0) return unknown(name, 'no client accessed a key twice');
    return valid(name, `${steps} steps within sessions, each to the same version or a newer one`);
  },
});

/** A session moved from version `before` to version `after`, so `before` must be older. */
interface Order {
  readonly before: string;
  readonly after: string;
  readonly guarantee: SessionGuarantee;
  readonly operations: readonly [Operation, Operation];
}

const textOf = (value: Json | undefined): string => JSON.stringify(value ?? null);

/** The value of a register that was never written. */
const initial = textOf(null);

const writtenBy = ({ action, input }: Operation): string =>
  textOf(action === 'cas' ? (input as readonly Json[])[1] : input);

function valueWrittenTwice(group: readonly Operation[]): string | undefined {
  const seen = new Set([initial]);
  for (const operation of group) {
    if (operation.action === 'read' || operation.completion.type === 'fail') continue;
    const value = writtenBy(operation);
    if (seen.has(value)) return value;
    seen.add(value);
  }
  return undefined;
}

function ordersOf(group: readonly Operation[], guarantees: readonly SessionGuarantee[]): Order[] {
  const orders: Order[] = [];
  const lastRead = new Map<number, Operation>();
  const lastWrite = new Map<number, Operation>();
  const add = (
    guarantee: SessionGuarantee,
    from: Operation | undefined,
    to: Operation,
    before: string,
    after: string,
  ) => {
    if (from !== undefined && before !== after && guarantees.includes(guarantee))
      orders.push({ before, after, guarantee, operations: [from, to] });
  };
  for (const operation of group) {
    const { process, action, completion } = operation;
    const read = lastRead.get(process);
    const write = lastWrite.get(process);
    if (action === 'read') {
      if (completion.type !== 'ok') continue;
      const seen = textOf(completion.output);
      if (read !== undefined) add('monotonic-reads', read, operation, seenBy(read), seen);
      if (write !== undefined) add('read-your-writes', write, operation, writtenBy(write), seen);
      lastRead.set(process, operation);
      continue;
    }
    if (completion.type === 'fail') continue;
    const value = writtenBy(operation);
    if (read !== undefined) add('writes-follow-reads', read, operation, seenBy(read), value);
    if (write !== undefined) add('monotonic-writes', write, operation, writtenBy(write), value);
    // A write with an unknown outcome may never have happened, so it constrains nothing later.
    if (completion.type === 'ok') lastWrite.set(process, operation);
  }
  // The initial value is older than every other, so moving away from it is always legal.
  return orders.filter(({ before }) => before !== initial);
}

const seenBy = ({ completion }: Operation): string => textOf(completion.type === 'ok' ? completion.output : null);

/** Searches breadth-first from each version, which is fast enough because a key has few versions. */
function shortestCycle(orders: readonly Order[]): readonly Order[] | undefined {
  // Returning to the initial value is a violation by itself.
  const reset = orders.find(({ after }) => after === initial);
  if (reset !== undefined) return [reset];
  const from = new Map<string, Order[]>();
  for (const order of orders) {
    const known = from.get(order.before);
    if (known === undefined) from.set(order.before, [order]);
    else if (!known.some(({ after }) => after === order.after)) known.push(order);
  }
  let best: readonly Order[] | undefined;
  for (const start of from.keys()) {
    const cycle = cycleThrough(start, from, best?.length ?? Number.POSITIVE_INFINITY);
    if (cycle !== undefined) best = cycle;
  }
  return best;
}

/** The shortest cycle through `start` with fewer than `limit` steps. */
function cycleThrough(
  start: string,
  from: ReadonlyMap<string, readonly Order[]>,
  limit: number,
): readonly Order[] | undefined {
  const reached = new Map<string, Order>();
  let front = [start];
  for (let length = 1; length < limit && front.length > 0; length++) {
    const next: string[] = [];
    for (const order of front.flatMap((version) => from.get(version) ?? [])) {
      if (order.after === start) {
        const cycle = [order];
        for (let at = order; at.before !== start; cycle.unshift(at)) at = reached.get(at.before) as Order;
        return cycle;
      }
      if (reached.has(order.after)) continue;
      reached.set(order.after, order);
      next.push(order.after);
    }
    front = next;
  }
  return undefined;
}

function anomalyOf(key: string, cycle: readonly Order[]): Anomaly {
  const steps = cycle.map(
    ({ before, after, guarantee, operations: [first, second] }) =>
      `${after} after ${before} (client ${first.process}, operations ${first.index} and ${second.index}: ${guarantee})`,
  );
  const broken = new Set(cycle.map(({ guarantee }) => guarantee));
  const operations = [...new Set(cycle.flatMap((order) => order.operations.map(({ index }) => index)))];
  const only = broken.size === 1 ? [...broken][0] : undefined;
  return {
    name: only === undefined ? 'broken-session' : `no-${only}`,
    because: `Session guarantee violated: clients saw versions of ${key} in contradictory orders: ${steps.join('; ')}.`,
    operations,
    values: [...new Set(cycle.flatMap(({ before, after }) => [before, after]))].map((text) => JSON.parse(text) as Json),
  };
}

/**
 * The four session guarantees (Terry et al., PDIS 1994) on registers, key by key: what one client has read or written is not
 * undone for it, whichever replica it asks next.
 *
 * Each guarantee says of two operations of a session which version is the newer one. Replicas may disagree for a while, but
 * there is one order of versions in the end; where the guarantees together ask for a cycle, at least one of them was broken.
 * Values must be unique for their key, or a read does not tell which write it saw.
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
  /** All four where absent. */
  readonly guarantees?: readonly SessionGuarantee[];
}

const name = 'sessions';

export const sessions = ({ guarantees = sessionGuarantees }: SessionOptions = {}): Checker => ({
  name,
  check: ({ operations }: History): Verdict => {
    const known = ['read', 'write', 'cas'];
    const stranger = operations.find(({ action }) => !known.includes(action));
    if (stranger !== undefined)
      return unknown(name, `sessions are judged on registers, which have no ${stranger.action}`);
    const anomalies: Anomaly[] = [];
    let steps = 0;
    for (const its of byKey(operations)) {
      const key = its[0]?.key ?? 'the register';
      const repeated = valueWrittenTwice(its);
      if (repeated !== undefined)
        return unknown(
          name,
          `${repeated} was written to ${key} more than once, so a read does not tell which write it saw`,
        );
      const orders = ordersOf(its, guarantees);
      steps += orders.length;
      const cycle = shortestCycle(orders);
      if (cycle !== undefined) anomalies.push(told(key, cycle));
    }
    if (anomalies.length > 0) return invalid(name, anomalies, anomalies[0]?.because ?? '');
    if (steps === 0) return unknown(name, 'no client touched a key twice');
    return valid(name, `${steps} steps within sessions, each to the same version or a newer one`);
  },
});

/** `before` is an older version than `after`: this session has moved from the one to the other. */
interface Order {
  readonly before: string;
  readonly after: string;
  readonly guarantee: SessionGuarantee;
  readonly operations: readonly [Operation, Operation];
}

const textOf = (value: Json | undefined): string => JSON.stringify(value ?? null);

/** What a register says that was never written. */
const initial = textOf(null);

const writtenBy = ({ action, input }: Operation): string =>
  textOf(action === 'cas' ? (input as readonly Json[])[1] : input);

function valueWrittenTwice(its: readonly Operation[]): string | undefined {
  const seen = new Set([initial]);
  for (const operation of its) {
    if (operation.action === 'read' || operation.completion.type === 'fail') continue;
    const value = writtenBy(operation);
    if (seen.has(value)) return value;
    seen.add(value);
  }
  return undefined;
}

function ordersOf(its: readonly Operation[], guarantees: readonly SessionGuarantee[]): Order[] {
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
  for (const operation of its) {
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
    // A write whose fate is unknown is promised nothing: it may never have happened.
    if (completion.type === 'ok') lastWrite.set(process, operation);
  }
  // Nothing is older than a register that was never written: to come from there is always right.
  return orders.filter(({ before }) => before !== initial);
}

const seenBy = ({ completion }: Operation): string => textOf(completion.type === 'ok' ? completion.output : null);

/** Breadth first from each version; histories have few versions a key. */
function shortestCycle(orders: readonly Order[]): readonly Order[] | undefined {
  // Back to the beginning is a cycle by itself.
  const forgotten = orders.find(({ after }) => after === initial);
  if (forgotten !== undefined) return [forgotten];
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

/** The shortest one through this version that has fewer steps than `most`. */
function cycleThrough(
  start: string,
  from: ReadonlyMap<string, readonly Order[]>,
  most: number,
): readonly Order[] | undefined {
  const reached = new Map<string, Order>();
  let front = [start];
  for (let length = 1; length < most && front.length > 0; length++) {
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

function told(key: string, cycle: readonly Order[]): Anomaly {
  const steps = cycle.map(
    ({ before, after, guarantee, operations: [first, second] }) =>
      `${after} after ${before} (process ${first.process}, operations ${first.index} and ${second.index}: ${guarantee})`,
  );
  const broken = new Set(cycle.map(({ guarantee }) => guarantee));
  const operations = [...new Set(cycle.flatMap((order) => order.operations.map(({ index }) => index)))];
  const only = broken.size === 1 ? [...broken][0] : undefined;
  return {
    name: only === undefined ? 'broken-session' : `no-${only}`,
    because: `Clients saw versions of ${key} in orders that contradict each other: ${steps.join('; ')}.`,
    operations,
  };
}

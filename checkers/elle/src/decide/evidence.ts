// Explains why no order exists. Saturation is run again, recording the reason for each edge, up to the edge that closes
// a cycle. If the rules alone force no cycle, the explanation is instead a small set of transactions that has no valid
// order.
import type { Anomaly, EdgeType, Step } from '../types.ts';
import { type Given, initialState, type Problem, type Read, type Register, type Writer } from './problem.ts';
import { close, relation, state } from './relation.ts';
import { type Forced, saturate } from './saturate.ts';
import { search } from './search.ts';

interface Reason {
  readonly from: number;
  readonly to: number;
  readonly rule: Given | Forced;
  readonly register?: Register | undefined;
  readonly read?: Read | undefined;
  readonly other?: Writer | undefined;
}

/** The shortest forced cycle. Requires that `search` returned `isForced`. */
export function forcedCycle(problem: Problem, type: string): Anomaly {
  const reasons: Reason[] = [];
  const table = relation(problem.size);
  problem.eachGiven((from, to, rule) => {
    reasons.push({ from, to, rule });
    state(table, from, to);
  });
  saturate(problem, table, Number.POSITIVE_INFINITY, (from, to, rule, register, read, other) => {
    reasons.push({ from, to, rule, register, read, other });
  });
  const closing = firstClosing(problem, reasons);
  const last = reasons[closing]!;
  reasons.length = closing + 1;
  const findPath = pathFinder(problem, reasons);
  // A transaction that observed a write and then read the initial state has an anti-dependency on that write.
  const edges =
    last.to === 0 && last.read !== undefined
      ? [{ ...last, from: last.read.at, to: last.from, rule: 'missed' as const }, ...findPath(last.from, last.read.at)]
      : [last, ...findPath(last.to, last.from)];
  return toAnomaly(problem, type, edges, lemmas(edges, findPath, reasons));
}

/** The index of the first edge that closes a cycle with the earlier ones. */
function firstClosing({ size }: Problem, reasons: readonly Reason[]): number {
  let [low, high] = [0, reasons.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    const table = relation(size);
    for (let i = 0; i <= middle; i++) state(table, reasons[i]!.from, reasons[i]!.to);
    if (close(table) === undefined) low = middle + 1;
    else high = middle;
  }
  return low;
}

type FindPath = (from: number, to: number, before?: number) => Reason[];

/** Finds the shortest path between two moments, using only the edges derived before index `before`. */
function pathFinder({ size }: Problem, reasons: readonly Reason[]): FindPath {
  const leaving: number[][] = Array.from({ length: size }, () => []);
  for (const [i, { from }] of reasons.entries()) leaving[from]!.push(i);
  return (from, to, before = reasons.length - 1) => {
    const reachedBy = new Map<number, number>();
    const queue = [from];
    for (const node of queue) {
      if (node === to) break;
      for (const i of leaving[node]!) {
        const next = reasons[i]!.to;
        if (i >= before || next === from || reachedBy.has(next)) continue;
        reachedBy.set(next, i);
        queue.push(next);
      }
    }
    const path: Reason[] = [];
    for (let node = to; node !== from; node = path[0]!.from) path.unshift(reasons[reachedBy.get(node)!]!);
    return path;
  };
}

const maxLemmas = 6;

/** The derived edges on which the steps of a cycle depend. */
function lemmas(cycle: readonly Reason[], findPath: FindPath, reasons: readonly Reason[]): readonly Reason[] {
  const found = new Set<Reason>();
  const queue = [...cycle];
  for (const reason of queue) {
    if (found.size > maxLemmas) break;
    const { rule, register, read, other, from, to } = reason;
    if (register === undefined || other === undefined || read === undefined) continue;
    const at = reasons.indexOf(reason);
    const before = at < 0 ? reasons.length - 1 : at;
    const writer = register.writers[read.from]!;
    const path =
      rule === 'missed'
        ? findPath(writer.out, other.into === from ? to : other.into, before)
        : findPath(other.out, read.at, before);
    for (const step of path) {
      if (step.read === undefined || cycle.includes(step) || found.has(step)) continue;
      found.add(step);
      queue.push(step);
    }
  }
  return [...found].reverse();
}

function toAnomaly({ owner }: Problem, type: string, edges: readonly Reason[], because: readonly Reason[]): Anomaly {
  const cycle = edges.filter(({ from, to }) => owner[from] !== owner[to]).map((reason) => stepOf(reason, owner));
  const transactions = cycle.map(({ from }) => from);
  const order = [...transactions, transactions[0]].map((t) => `T${t}`).join(' < ');
  const before = because.map((reason) => `${stepOf(reason, owner).because}. `).join('');
  const steps = cycle.map((step) => step.because).join('; ');
  return {
    type,
    transactions,
    cycle,
    message: `${before}${order}, because ${steps}. No order satisfies all of these constraints.`,
  };
}

const types: Readonly<Record<Given | Forced, EdgeType>> = {
  read: 'wr',
  session: 'process',
  time: 'realtime',
  itself: 'process',
  initial: 'ww',
  listed: 'ww',
  missed: 'rw',
  newest: 'ww',
  apart: 'ww',
};

function stepOf({ from, to, rule, register, read, other }: Reason, owner: Int32Array): Step {
  const [a, b] = [owner[from]!, owner[to]!];
  const step = { from: a, to: b, type: types[rule] };
  if (rule === 'session') return { ...step, because: `T${a} came before T${b} in their session` };
  if (rule === 'time') return { ...step, because: `T${a} completed before T${b} began` };
  if (rule === 'listed') return { ...step, because: `T${b} appended to a list after T${a}` };
  if (rule === 'read') return { ...step, because: `T${b} read what T${a} wrote` };
  const x = JSON.stringify(register?.name);
  if (rule === 'apart') return { ...step, because: `both wrote ${x}, and T${a} began before T${b} committed` };
  const writer = register?.writers[read?.from ?? 0];
  if (writer === undefined || read === undefined || other === undefined)
    return { ...step, because: 'the initial state precedes every transaction' };
  const value = JSON.stringify(writer.value);
  const next = JSON.stringify(other.value);
  const keyed = { ...step, key: register!.name };
  if (rule === 'missed') {
    const seen = writer.transaction === initialState ? `the initial state of ${x}` : `${x} = ${value}`;
    const because = `T${a} read ${seen}, which T${b} overwrote with ${next}`;
    return { ...keyed, value: writer.value, next: other.value, because };
  }
  const because = `T${read.reader} follows T${a}, which wrote ${x} = ${next}, but read the value ${value} that T${b} wrote`;
  return { ...keyed, value: other.value, next: writer.value, because };
}

/** Greedily removes transactions as long as no valid order exists, and reports the rest. */
export function smallestCore(problem: Problem, type: string, limit: number): Anomaly {
  let registers = problem.registers;
  const all = new Set(registers.flatMap(({ writers }) => writers.map(({ transaction }) => transaction)));
  for (const { reads } of registers) for (const { reader } of reads) all.add(reader);
  all.delete(initialState);
  const kept = new Set(all);
  // Removing a transaction only removes constraints. Its writes stay if another transaction reads them.
  for (const transaction of all) {
    const fewer = registers.map((register) => without(register, transaction));
    if (search({ ...problem, registers: fewer }, limit / (4 * all.size)).verdict !== 'impossible') continue;
    registers = fewer;
    if (!registers.some(({ writers }) => writers.some((writer) => writer.transaction === transaction)))
      kept.delete(transaction);
  }
  const transactions = [...kept].sort((a, b) => a - b);
  const names = transactions.map((t) => `T${t}`).join(', ');
  return {
    type,
    transactions,
    message: `No order of ${names} is consistent with their reads, under any version order.`,
  };
}

function without({ name, writers, reads }: Register, transaction: number): Register {
  const remaining = reads.filter(({ reader }) => reader !== transaction);
  const place = writers.findIndex((writer) => writer.transaction === transaction);
  if (place < 0 || remaining.some(({ from }) => from === place)) return { name, writers, reads: remaining };
  const moved = remaining.map((read) => (read.from > place ? { ...read, from: read.from - 1 } : read));
  return { name, writers: writers.toSpliced(place, 1), reads: moved };
}

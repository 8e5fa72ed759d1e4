// Encodes a register history as an ordering problem over *moments*, the points at which transactions read or commit. It
// lists the given edges, and each key's writers and reads. Transaction -1 is the initial state, which writes every key
// first.
import { ok } from '../append/indexing.ts';
import type { RegisterIndex } from '../register/indexing.ts';
import type { Key, RegisterOp, Transaction, Value } from '../types.ts';
import type { Rules } from './rules.ts';
import { sessionOrder, timeOrder } from './times.ts';

export const initialState = -1;

export interface Writer {
  readonly transaction: number;
  readonly value: Value | null;
  /** Earlier writers of the key precede `into`, and later ones follow `out`. */
  readonly into: number;
  readonly out: number;
}

export interface Read {
  readonly reader: number;
  /** The moment of the read. */
  readonly at: number;
  /** The index of the writer in `Register.writers`. */
  readonly from: number;
  readonly isMissed: boolean;
  readonly isNewest: boolean;
}

export interface Register {
  readonly name: Key;
  readonly writers: readonly Writer[];
  readonly reads: readonly Read[];
}

export type Given = 'read' | 'session' | 'time' | 'itself' | 'initial' | 'listed';

/** By key: the values whose order is known. All other values follow them. */
export type KnownOrder = ReadonlyMap<Key, readonly Value[]>;

export interface Problem {
  /** The number of moments. They are numbered roughly by time, and 0 is the initial state. */
  readonly size: number;
  /** By moment: its transaction. */
  readonly owner: Int32Array;
  /** By transaction: the moment of its commit, or -1. */
  readonly commit: Int32Array;
  readonly registers: readonly Register[];
  eachGiven(visit: (from: number, to: number, why: Given) => void): void;
}

export function problemOf(
  transactions: readonly Transaction<RegisterOp>[],
  index: RegisterIndex,
  rules: Rules,
  known: KnownOrder = new Map(),
): Problem {
  const committed = Array.from(transactions.keys())
    .filter((t) => index.committed[t] === 1)
    .sort((a, b) => transactions[a]!.call - transactions[b]!.call || a - b);
  const owner: number[] = [initialState];
  const begin = new Int32Array(transactions.length).fill(-1);
  const commit = new Int32Array(transactions.length).fill(-1);
  for (const t of committed) {
    begin[t] = owner.length;
    const more = rules.moments === 'one' ? 0 : rules.moments === 'two' ? 1 : transactions[t]!.ops.length;
    for (let i = 0; i <= more; i++) owner.push(t);
    commit[t] = owner.length - 1;
  }
  const registers = registersOf(transactions, index, rules, begin, commit);
  return {
    size: owner.length,
    owner: Int32Array.from(owner),
    commit,
    registers,
    eachGiven(visit) {
      for (let moment = 1; moment < owner.length; moment++) {
        visit(0, moment, 'initial');
        if (owner[moment] === owner[moment - 1]) visit(moment - 1, moment, 'itself');
      }
      for (const { writers, reads } of registers) {
        for (const { from, at } of reads) if (writers[from]!.out !== 0) visit(writers[from]!.out, at, 'read');
      }
      for (const register of registers) {
        for (const [before, after] of listed(register, known)) visit(before.out, after.into, 'listed');
      }
      const between = (why: Given) => (before: number, after: number) => visit(commit[before]!, begin[after]!, why);
      if (rules.order !== 'none') sessionOrder(transactions, committed, between('session'));
      if (rules.order === 'time') timeOrder(transactions, committed, between('time'));
    },
  };
}

/** Pairs each writer in the known order with the next, and the last one with every other writer. */
function listed({ name, writers }: Register, known: KnownOrder): (readonly [Writer, Writer])[] {
  const values = known.get(name) ?? [];
  const places = new Map<Value | null, number>(values.map((value, place) => [value, place]));
  const place = ({ value }: Writer): number => places.get(value) ?? -1;
  const inOrder = writers.filter((writer) => place(writer) >= 0).sort((a, b) => place(a) - place(b));
  const last = inOrder.at(-1);
  if (last === undefined) return [];
  const later = writers.filter((writer) => writer.transaction !== initialState && place(writer) < 0);
  return [
    ...inOrder.slice(1).map((writer, i) => [inOrder[i]!, writer] as const),
    ...later.map((writer) => [last, writer] as const),
  ];
}

function registersOf(
  transactions: readonly Transaction<RegisterOp>[],
  { keys, initial, versions, accesses, committed, writes, reads: seen, outcome }: RegisterIndex,
  rules: Rules,
  begin: Int32Array,
  commit: Int32Array,
): Register[] {
  const bySteps = rules.moments === 'steps';
  const registers = keys.map((name) => ({ name, writers: [origin], reads: [] as Read[] }));
  /** By version: the index of its writer in `Register.writers`. */
  const placeOf = new Int32Array(versions.key.length).fill(-1);
  for (const version of initial) placeOf[version] = 0;
  for (let a = 0; a < accesses.count; a++) {
    const t = accesses.transaction[a]!;
    const version = accesses.write[a]!;
    if (committed[t] !== 1 || version < 0) continue;
    const { writers, name } = registers[accesses.key[a]!]!;
    placeOf[version] = writers.length;
    const out = commit[t]!;
    const step = bySteps ? transactions[t]!.ops.findLastIndex(([f, key]) => f === 'w' && key === name) : 0;
    const into = bySteps || rules.apart ? begin[t]! + step : out;
    writers.push({ transaction: t, value: versions.value[version]!, into, out });
  }
  let next = 0;
  const written = new Set<Key>();
  for (const [t, { ops }] of transactions.entries()) {
    if (outcome[t] !== ok) continue;
    written.clear();
    for (const [step, [f, key]] of ops.entries()) {
      if (f === 'w') {
        written.add(key);
        continue;
      }
      const version = seen.version[next++]!;
      const from = placeOf[version]!;
      // Skip reads of own, aborted and intermediate writes, which `checkRegister` covers.
      if (written.has(key) || from < 0 || versions.writer[version] === t) continue;
      const rewritten = (): boolean => ops.some(([verb, name]) => verb === 'w' && name === key);
      registers[versions.key[version]!]!.reads.push({
        reader: t,
        at: bySteps ? begin[t]! + step : begin[t]!,
        from,
        isMissed: rules.missed === 'all' || (rules.missed === 'writers' && writes[t] === 1),
        isNewest: rules.newest === 'all' || (rules.newest === 'rewritten' && rewritten()),
      });
    }
  }
  return registers;
}

const origin: Writer = { transaction: initialState, value: null, into: 0, out: 0 };

// Weak isolation levels for lists: observing a transaction means observing all of its appends. Each list element is
// modeled as its own register, which a read finds either written or unwritten, and `checkWeak` checks the result.
import type { Anomaly, AppendOp, Key, RegisterOp, Step, Transaction, Value } from '../types.ts';
import { checkWeak, type WeakLevel } from './weak.ts';

/** The limit on the total number of element lookups. */
const maxElements = 4_000_000;

interface Element {
  readonly name: string;
  readonly value: Value;
}

/**
 * Finds missed appends in a list history: `non-monotonic-read`, `fractured-read` and `causality-violation`, with the
 * suffix `-process` if session order is involved. Returns a string with the reason if the history is too large.
 *
 * A read directly observes only the writer of its last element. Earlier elements count only for causality.
 */
export function missedAppends(transactions: readonly Transaction<AppendOp>[]): readonly Anomaly[] | string {
  const lists = elementsOf(transactions);
  let cost = 0;
  for (const { ops } of transactions) for (const [, key] of ops) cost += lists.get(key)?.length ?? 0;
  if (cost > maxElements) return 'the lists are too long to check for missed appends';
  const found = (level: WeakLevel, since: 'last' | 'all'): Anomaly[] => {
    const { anomalies } = checkWeak(transactions.map(inRegisters(lists, since)), level);
    return anomalies.filter(({ key, cycle }) => key !== undefined && cycle !== undefined).map(toListAnomaly);
  };
  const direct = found('read-atomic', 'last');
  const types = new Set(direct.map(({ type }) => type));
  const causal = found('causal', 'all').map((anomaly) => {
    const type = anomaly.type.replace(/^(non-monotonic|fractured)-read/, 'causality-violation');
    return types.has(anomaly.type) ? anomaly : { ...anomaly, type };
  });
  return [...direct, ...causal.filter(({ type }) => !types.has(type))];
}

/** By key: all elements appended to it. */
function elementsOf(transactions: readonly Transaction<AppendOp>[]): ReadonlyMap<Key, readonly Element[]> {
  const lists = new Map<Key, Element[]>();
  for (const { type, ops } of transactions) {
    for (const [f, key, value] of ops) {
      if (f !== 'append' || type === 'fail') continue;
      const element = { name: nameOf(key, value), value };
      const known = lists.get(key);
      if (known) known.push(element);
      else lists.set(key, [element]);
    }
  }
  return lists;
}

const nameOf = (key: Key, value: Value): string => `${JSON.stringify(key)} ${JSON.stringify(value)}`;

const inRegisters =
  (lists: ReadonlyMap<Key, readonly Element[]>, since: 'last' | 'all') =>
  (transaction: Transaction<AppendOp>): Transaction<RegisterOp> => ({
    ...transaction,
    ops: transaction.ops.flatMap((op): RegisterOp[] => {
      if (op[0] === 'append') return [['w', nameOf(op[1], op[2]), op[2]]];
      if (transaction.type !== 'ok') return [];
      const held = new Set(op[2]);
      const last = op[2]?.at(-1);
      return (lists.get(op[1]) ?? []).flatMap(({ name, value }): RegisterOp[] => {
        if (!held.has(value)) return [['r', name, null]];
        return since === 'all' || value === last ? [['r', name, value]] : [];
      });
    }),
  });

/** Translates an anomaly on element registers back to lists. */
function toListAnomaly({ type, transactions, cycle = [] }: Anomaly): Anomaly {
  const steps = cycle.map((step): Step => {
    if (step.type === 'process') return step;
    const element = JSON.stringify(step.next);
    const key = String(step.key).slice(0, -element.length - 1);
    const append = `T${step.type === 'rw' ? step.to : step.from}'s append of ${element} to ${key}`;
    const because = step.type === 'rw' ? `T${step.from} did not see ${append}` : `T${step.to} saw ${append}`;
    return { ...step, key: JSON.parse(key) as Key, because };
  });
  return { type, transactions, cycle: steps, message: steps.map(({ because }) => because).join('; ') };
}

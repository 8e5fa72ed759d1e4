/**
 * In the end no node has much more than its share: of slots, rows or bytes, whichever gauge the nodes export. A node that has none is a
 * spare, and has no share.
 */
import type { NodeId } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'balance';

export interface BalanceOptions {
  readonly gauge: string;
  /** What the fullest node may have, as a multiple of the average. */
  readonly atMost: number;
}

export const balance = ({ gauge, atMost }: BalanceOptions): Checker => ({
  name,
  check({ observations }) {
    const last = new Map<NodeId, number>();
    for (const { node, metrics } of observations) {
      const value = metrics[gauge];
      if (value !== undefined) last.set(node, value);
    }
    const held = [...last].filter(([, value]) => value > 0).sort(([, a], [, b]) => b - a);
    const [fullest] = held;
    if (fullest === undefined || held.length < 2) return unknown(name, `fewer than two nodes told of any ${gauge}`);
    const [node, most] = fullest;
    const all = held.reduce((sum, [, value]) => sum + value, 0);
    const times = (most * held.length) / all;
    const text = `${node} has ${most} of ${all} ${gauge}, ${times.toFixed(2)} times the average of ${held.length} nodes`;
    if (times <= atMost) return valid(name, text);
    const because = `${text}; ${atMost} times are allowed.`;
    return invalid(name, [{ name: 'unbalanced', because, operations: [] }], because);
  },
});

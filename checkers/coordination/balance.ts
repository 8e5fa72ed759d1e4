import { sumBy } from 'es-toolkit';
import { formatCount } from '../../harness/core/measure/format.ts';
import { metricOf } from '../../harness/core/measure/series.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'balance';

export interface BalanceOptions {
  /** The name of the gauge that measures a node's share, such as its slots, rows or bytes. Required. */
  readonly gauge: string;
  /** The limit for the fullest node, as a multiple of the average. Required. */
  readonly atMost: number;
}

/**
 * Checks that data is spread evenly over the nodes at the end of the run. Reports `unbalanced`.
 *
 * A node whose gauge is 0 counts as a spare and is left out of the average.
 *
 * @example balance({ gauge: 'slots', atMost: 1.5 })
 */
export const balance = ({ gauge, atMost }: BalanceOptions): Checker => ({
  name,
  check({ observations }) {
    const latest = new Map<NodeId, number>();
    for (const observation of observations) {
      const value = metricOf(observation, gauge);
      if (value !== undefined) latest.set(observation.node, value);
    }
    const shares = [...latest].filter(([, value]) => value > 0).sort(([, a], [, b]) => b - a);
    const [fullest] = shares;
    if (fullest === undefined || shares.length < 2) return unknown(name, `fewer than two nodes reported any ${gauge}`);
    const [node, largest] = fullest;
    const total = sumBy(shares, ([, value]) => value);
    const ratio = (largest * shares.length) / total;
    const text = `${node} has ${formatCount(largest)} of ${formatCount(total)} ${gauge}, ${ratio.toFixed(2)} times the average of ${shares.length} nodes`;
    if (ratio <= atMost) return valid(name, text);
    const because = `Unbalanced: ${text} (limit: ${atMost} times).`;
    return invalid(name, [{ name: 'unbalanced', because, operations: [] }], because);
  },
});

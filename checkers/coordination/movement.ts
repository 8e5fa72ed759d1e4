import { sumBy } from 'es-toolkit';
import { formatCount, percent } from '../../harness/core/measure/format.ts';
import { increasesOf } from '../../harness/core/measure/series.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'movement';

export interface MovementOptions {
  /** The total number of slots. Required. */
  readonly slots: number;
  /** The share of all slots, from 0 to 1, that may move when one shard joins or leaves. Required. */
  readonly atMost: number;
  /** The name of the counter of moved slots. Default: `partition_moves_total`. */
  readonly counter?: string;
  /** The name of the note that a node records when a shard joins or leaves. Default: `resized`. */
  readonly note?: string;
}

/**
 * Checks that adding or removing a shard moves only about that shard's share of the slots. Reports `moves-too-much` and
 * `never-rebalanced`.
 *
 * Consistent hashing with virtual nodes misses the ideal share by a few tenths of it. Hashing modulo the number of shards
 * moves almost every slot.
 *
 * @example movement({ slots: 256, atMost: 0.35 })
 */
export const movement = ({
  slots,
  atMost,
  counter = 'partition_moves_total',
  note = 'resized',
}: MovementOptions): Checker => ({
  name,
  check(history) {
    const resizes = history.events.filter((event) => event.kind === 'note' && event.name === note);
    if (resizes.length === 0) return unknown(name, 'no shard joined or left');
    const moved = sumBy(increasesOf(history, counter), ({ by }) => by);
    const share = moved / resizes.length / slots;
    const text = `${formatCount(moved)} slots moved in ${resizes.length} resizes, ${percent(share)} of all slots per resize`;
    // A single resize may have come too late in the run for anything to move.
    if (moved === 0 && resizes.length > 1) {
      const because = `Never rebalanced: no slot moved in ${resizes.length} resizes.`;
      return invalid(name, [{ name: 'never-rebalanced', because, operations: [] }], because);
    }
    if (share <= atMost) return valid(name, text);
    const because = `Excessive movement: ${text} (limit: ${percent(atMost)}).`;
    return invalid(name, [{ name: 'moves-too-much', because, operations: [] }], because);
  },
});

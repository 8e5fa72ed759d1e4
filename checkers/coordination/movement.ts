/**
 * When a shard joins or leaves, no more moves than its share. A ring with many places for each shard is uneven by some tenths; an owner that
 * depends on the number of shards moves nearly everything.
 */
import { increasesOf } from '../../harness/core/measure/series.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'movement';

export interface MovementOptions {
  readonly slots: number;
  /** Slots that move for one shard, as a share of all. */
  readonly atMost: number;
  /** The counter of slots that have moved (`partition_moves_total`). */
  readonly counter?: string;
  /** What a node notes when a shard joins or leaves (`resized`). */
  readonly note?: string;
}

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
    const moved = increasesOf(history, counter).reduce((sum, { by }) => sum + by, 0);
    const share = moved / resizes.length / slots;
    const text = `${moved} slots moved for ${resizes.length} shards that joined or left: ${Math.round(100 * share)}% of all for each`;
    // The last of them may have come at the very end.
    if (moved === 0 && resizes.length > 1)
      return invalid(name, [{ name: 'never-rebalanced', because: `${text}.`, operations: [] }], text);
    if (share <= atMost) return valid(name, text);
    const because = `${text}; its share would be at most ${Math.round(100 * atMost)}%.`;
    return invalid(name, [{ name: 'moves-too-much', because, operations: [] }], because);
  },
});

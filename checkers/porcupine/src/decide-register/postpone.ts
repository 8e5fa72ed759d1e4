// A heuristic reordering of blocks that makes room for failed compare-and-sets. Blocks that can take effect atomically
// are postponed to their deadlines. One is brought forward when a failed compare-and-set is about to return and the
// register has only held its expected value. The caller checks whether the new order helps.
import { NEVER } from '../decide/span.ts';
import { countWhile, insertBy } from '../util/lists.ts';
import { sortBy } from '../util/sort.ts';
import type { Arrangement, Block } from './cells.ts';
import type { Refusal } from './refused.ts';

/** The number of unreleased blocks to consider for an early start. */
const LOOK_AHEAD = 16;

/**
 * Orders the blocks by a time between each one's last call and first return. A *zone* is a block that occupies the
 * register for an interval. The other blocks are *brief*.
 *
 * @param cautious Whether to assume that each value was written as early as possible, so that fewer failed
 * compare-and-sets can have observed the previous one.
 */
export function postpone(cells: Arrangement, refused: readonly Refusal[], cautious: boolean): Block[] {
  const { blocks, makes } = cells;
  const callOf = (op: number): number => cells.call[op] as number;
  const returnOf = (op: number): number => cells.returns[op] as number;
  const isForwardZone = ({ first, last }: Block): boolean => returnOf(first) < callOf(last);
  /** The time by which the block's last value was written. */
  const settled = ({ tail }: Block): number => returnOf(cells.first[tail] as number);
  const zones = blocks.filter(isForwardZone);
  // A brief block takes effect outside all zones, so a bound inside a zone moves to the zone's end or start.
  const around = (time: number): Block | undefined => {
    const zone = zones[countWhile(zones, ({ first }) => returnOf(first) < time) - 1];
    return zone && time < callOf(zone.last) ? zone : undefined;
  };
  const timed = (block: Block) => ({
    block,
    release: callOf((around(callOf(block.last)) ?? block).last),
    due: returnOf((around(returnOf(block.first)) ?? block).first),
  });
  const brief = sortBy(blocks.filter((block) => !isForwardZone(block)).map(timed), ({ release }) => release);
  /** By index in `brief`: the earliest deadline from that index on. */
  const soonest = brief.map(({ due }) => due);
  for (let i = brief.length - 2; i >= 0; i--) soonest[i] = Math.min(soonest[i] as number, soonest[i + 1] as number);

  const order = new Set<Block>();
  const waiting: typeof brief = []; // released blocks, sorted by deadline
  let [released, begun] = [0, 0]; // counts of brief blocks and of zones
  let held: number | undefined;
  let [since, busyUntil] = [-NEVER, -NEVER]; // when the held value was written, and until when it must stay
  // On a tie: releases, then deadlines, then the starts of zones, then the returns of failed compare-and-sets.
  const events = [
    ...brief.map((entry) => ({ time: entry.release, act: release })),
    ...brief.map(({ block, due }) => ({ time: due, act: () => place(block, due) })),
    ...zones.map((zone) => ({ time: returnOf(zone.first), act: () => begin(zone, returnOf(zone.first)) })),
    ...refused.map((refusal) => ({ time: refusal.return, act: () => interrupt(refusal) })),
  ];
  for (const { act } of sortBy(events, ({ time }) => time)) act();
  return [...order];

  function release(): void {
    while (waiting[0] && order.has(waiting[0].block)) waiting.shift();
    insertBy(waiting, brief[released++] as ReturnType<typeof timed>, ({ due }) => due);
  }

  function place(block: Block, time: number): void {
    if (order.has(block)) return;
    order.add(block);
    held = makes[block.tail];
    since = cautious ? callOf(block.tail) : time;
  }

  /** Places the released blocks whose deadline is at most `limit`. */
  function clear(limit: number, time: number): void {
    const count = countWhile(waiting, ({ due }) => due <= limit);
    for (const { block } of waiting.splice(0, count)) place(block, time);
  }

  function begin(zone: Block, time: number): void {
    if (order.has(zone)) return;
    clear(returnOf(zone.first), time);
    place(zone, Math.max(time, settled(zone)));
    busyUntil = callOf(zone.last);
    begun++;
  }

  /**
   * If a failed compare-and-set has only seen its expected value, places a block with a different value: the most
   * urgent released one, or else one that can start early.
   */
  function interrupt({ call, return: time, value }: Refusal): void {
    if (time < busyUntil || call <= since || held !== value) return;
    const next = waiting.find(({ block }) => !order.has(block) && makes[block.tail] !== value);
    const zone = zones[begun];
    if (next) place(next.block, time);
    else if (!beginUnreleased(value, time, zone ? returnOf(zone.first) : NEVER) && zone) {
      // A zone can start early once its producer and everything that must precede it have been called.
      if (callOf(zone.head) <= time && (soonest[released] ?? NEVER) > returnOf(zone.first)) begin(zone, time);
    }
  }

  /** Starts an unreleased block early, if no other block has to come between its start and its release. */
  function beginUnreleased(value: number, time: number, nextZone: number): boolean {
    let limit = nextZone;
    for (const { block, release: until, due } of brief.slice(released, released + LOOK_AHEAD)) {
      const { head, tail } = block;
      if (order.has(block)) continue;
      if (callOf(head) <= time && until <= limit && makes[head] !== value) {
        clear(until, time);
        place(block, tail === head ? time : Math.max(time, settled(block)));
        busyUntil = until;
        return true;
      }
      limit = Math.min(limit, due);
    }
    return false;
  }
}

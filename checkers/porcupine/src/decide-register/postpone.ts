// Another order of blocks, for the sake of compare-and-sets that failed. Those that need no time are kept back until they are
// due, and one of them is brought forward when a failed one is about to return and has met nothing but its value.
// Nothing here must be right but the order: whether it serves its purpose is found out afterwards.
import { NEVER } from '../decide/span.ts';
import { countWhile, insertBy } from '../lists.ts';
import { sortBy } from '../sort.ts';
import type { Arrangement, Block } from './cells.ts';
import type { Refusal } from './refused.ts';

/** How many blocks that are to be released next are looked at, to let one begin early. */
const LOOK_AHEAD = 16;

/**
 * The blocks in time order of moments that lie between each one's last call and first return. A *zone* is a block that holds the
 * cell; the others are *brief*.
 *
 * @param cautious whether a value is thought to have come as soon as it could, so that fewer failed ones can have met another
 */
export function postpone(cells: Arrangement, refused: readonly Refusal[], cautious: boolean): Block[] {
  const { blocks, makes } = cells;
  const callOf = (op: number): number => cells.call[op] as number;
  const returnOf = (op: number): number => cells.returns[op] as number;
  const isHolding = ({ first, last }: Block): boolean => returnOf(first) < callOf(last);
  /** By when its last value was there. */
  const settled = ({ tail }: Block): number => returnOf(cells.first[tail] as number);
  const zones = blocks.filter(isHolding);
  // A brief block has its moment outside of all zones: what falls into one is moved to its end, or to its beginning.
  const around = (time: number): Block | undefined => {
    const zone = zones[countWhile(zones, ({ first }) => returnOf(first) < time) - 1];
    return zone && time < callOf(zone.last) ? zone : undefined;
  };
  const timed = (block: Block) => ({
    block,
    release: callOf((around(callOf(block.last)) ?? block).last),
    due: returnOf((around(returnOf(block.first)) ?? block).first),
  });
  const brief = sortBy(blocks.filter((block) => !isHolding(block)).map(timed), ({ release }) => release);
  /** By place in `brief`: when the first from there on is due. */
  const soonest = brief.map(({ due }) => due);
  for (let i = brief.length - 2; i >= 0; i--) soonest[i] = Math.min(soonest[i] as number, soonest[i + 1] as number);

  const order = new Set<Block>();
  const waiting: typeof brief = []; // released, the first to be due first
  let [released, begun] = [0, 0]; // how many of the brief blocks, and of the zones
  let held: number | undefined;
  let [since, busyUntil] = [-NEVER, -NEVER]; // when that value came, and how long it must stay
  // At the same moment: first what may take effect, then what must, then zones begin, and then the refused return.
  const events = [
    ...brief.map((one) => ({ time: one.release, act: release })),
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

  /** Places the released ones that are due up to the limit. */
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

  /** If it has met only its value, lets another in: that of the brief block that is due first, or else of one that can begin already. */
  function interrupt({ call, return: time, value }: Refusal): void {
    if (time < busyUntil || call <= since || held !== value) return;
    const next = waiting.find(({ block }) => !order.has(block) && makes[block.tail] !== value);
    const zone = zones[begun];
    if (next) place(next.block, time);
    else if (!beginUnreleased(value, time, zone ? returnOf(zone.first) : NEVER) && zone) {
      // A zone may begin early, once its first value can have been made and all that must be before it has been called.
      if (callOf(zone.head) <= time && (soonest[released] ?? NEVER) > returnOf(zone.first)) begin(zone, time);
    }
  }

  /** Begins one that is not released yet but can be, if nothing must come between its beginning and its release. */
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

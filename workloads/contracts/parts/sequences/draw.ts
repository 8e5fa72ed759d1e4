/** Draws a sequence: bursts, steady paces, pauses and the edges of a window, all in units of the promises. */
import { milliseconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';

export interface TimedMove<Move> {
  /** From the start of the sequence. */
  readonly at: Nanos;
  /** A call, or a fault of the dependency. */
  readonly move: Move;
}

/** In order of time. */
export type Sequence<Move> = readonly TimedMove<Move>[];

export interface Scale {
  /** The promised times, such as a window or a lease. */
  readonly times: readonly Nanos[];
  /** The number of moves at which the mechanism acts, such as a limit. Bursts are smaller and larger. */
  readonly count: number;
  /** No step comes later. */
  readonly length: Nanos;
}

/** Chooses a mix of moves for one stretch of a sequence. The result draws from that mix. */
export type MoveMix<Move> = (random: Random) => () => Move;

/** All at once, at an even pace, at once after a silence, or densely around the moment in which something expires. */
const shapes = ['burst', 'steady', 'pause', 'edge'] as const;
type Shape = (typeof shapes)[number];

/** Evenly spaced steps. */
interface Stretch {
  readonly from: Nanos;
  readonly size: number;
  readonly gap: Nanos;
}

const maxSteps = 100;
/** More at once could overflow a listen queue. */
const maxStretch = 32;
/** These are shares of a promised time. */
const paces = [0.02, 0.05, 0.12, 0.25, 0.45, 0.8];
const pauses = [0.3, 0.6, 0.9, 1.1, 1.5];
const afterStretch = 0.02;
/** Clocks and timers tick in milliseconds, and requests take a few to arrive. */
const edgeGaps = [0.5, 1, 1, 3].map(milliseconds);
/** The fewest and the most on each side. The service's edge is not exactly ours, so a single step could miss it. */
const stepsBesideEdge = [2, 8] as const;

/** About half of the items, and at least one. One kind of move can hide the bug that another would show. */
export function someOf<Item>(random: Random, items: readonly Item[]): Item[] {
  const chosen = items.filter(() => random.chance(0.5));
  return chosen.length > 0 ? chosen : [random.pick(items)];
}

export function drawSequence<Move>(random: Random, scale: Scale, moveMix: MoveMix<Move>): Sequence<Move> {
  const chosen = someOf(random, shapes);
  const steps: TimedMove<Move>[] = [];
  // A window, a lease or a timer is most likely to have started with one of these.
  const anchors: Nanos[] = [];
  let now = 0;
  while (now < scale.length && steps.length < maxSteps) {
    const time = random.pick(scale.times);
    const shape = steps.length === 0 ? random.pick<Shape>(['burst', 'steady']) : random.pick(chosen);
    const edges = anchors.map((anchor) => anchor + time).filter((edge) => edge > now);
    const { from, size, gap } = stretchOf(random, shape, { now, time, edges, count: scale.count });
    const nextMove = moveMix(random);
    for (let position = 0; position < size; position++) {
      now = Math.round(from + position * gap);
      if (now >= scale.length) break;
      steps.push({ at: now, move: nextMove() });
    }
    anchors.push(shape === 'edge' ? (from + now) / 2 : from);
    now += afterStretch * time;
  }
  return steps;
}

/** The service sees a step a little later than it is sent, so the steps at an edge start just before it, and end after it. */
const aroundEdge = { lead: milliseconds(3), size: 10 };

/**
 * A long sequence soon leaves the state of a new key, and its later steps blur what the earlier ones did. This one has a small
 * opening, then a silence, uneven steps or steps at the first edge, and then one or two bursts that show the state.
 */
export function drawShortSequence<Move>(
  random: Random,
  { times, count }: Scale,
  moveMix: MoveMix<Move>,
): Sequence<Move> {
  const time = random.pick(times);
  const burst = burstOf(count);
  const opening = atOnce(0, random.pick([1, 1, random.int(1, burst), burst]));
  const gap = random.pick(edgeGaps);
  const middle = random.pick([
    [],
    Array.from({ length: random.int(1, burst) }, () => random.unit() * time).sort((a, b) => a - b),
    Array.from({ length: aroundEdge.size }, (_, position) => time - aroundEdge.lead + position * gap),
  ]);
  const first = (middle.at(-1) ?? 0) + random.pick(pauses) * time;
  const second = first + random.pick(pauses) * time;
  return withMoves(random, moveMix, [opening, middle, atOnce(first, burst), atOnce(second, random.pick([0, burst]))]);
}

/** Three bursts within `time`. The later ones show whether the service still knows of the first. */
export function drawBursts<Move>(
  random: Random,
  { count }: Scale,
  moveMix: MoveMix<Move>,
  time: Nanos,
): Sequence<Move> {
  const stretches = [0, time / 2, time].map((at) => atOnce(at, burstOf(count)));
  return withMoves(random, moveMix, stretches);
}

const burstOf = (count: number): number => Math.min(maxStretch, count + 3);

const atOnce = (at: Nanos, length: number): Nanos[] => Array.from({ length }, () => at);

function withMoves<Move>(
  random: Random,
  moveMix: MoveMix<Move>,
  stretches: readonly (readonly Nanos[])[],
): Sequence<Move> {
  return stretches.flatMap((moments) => {
    const nextMove = moveMix(random);
    return moments.map((at) => ({ at: Math.max(0, Math.round(at)), move: nextMove() }));
  });
}

interface Position {
  readonly now: Nanos;
  readonly time: Nanos;
  readonly count: number;
  /** When something that began earlier may expire, the earliest first. */
  readonly edges: readonly Nanos[];
}

function stretchOf(random: Random, shape: Shape, { now, time, count, edges }: Position): Stretch {
  const size = random.int(1, Math.min(maxStretch, 2 * count));
  if (shape === 'burst') return { from: now, size, gap: 0 };
  if (shape === 'steady') return { from: now, size, gap: random.pick(paces) * time };
  const [nextEdge] = edges;
  if (shape === 'pause' || nextEdge === undefined) {
    return { from: now + random.pick(pauses) * time, size: random.pick([1, size]), gap: 0 };
  }
  const edge = random.pick([nextEdge, random.pick(edges)]);
  const gap = random.pick(edgeGaps);
  const onEachSide = random.int(...stepsBesideEdge);
  return { from: Math.max(now, edge - onEachSide * gap), size: 2 * onEachSide, gap };
}

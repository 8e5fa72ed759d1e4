/**
 * Decides which pieces run on which night and machine. The rotating pieces are spread over the fewest nights that hold them, and
 * the date selects one night of that cycle. The plan depends on nothing else, so shards agree on it without communicating.
 */
import { suggestion } from '../../controller/options/values.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Piece } from './stages.ts';

export interface PlanOptions {
  /** Days since 1970-01-01. */
  readonly day: number;
  /** Milliseconds for each shard. May be infinite. */
  readonly budget: number;
  /** `index` counts from 1. */
  readonly shard: { readonly index: number; readonly count: number };
}

export interface Plan {
  /** Every piece gets its turn in any run of this many consecutive nights. */
  readonly nights: number;
  /** What this shard runs tonight, in order. */
  readonly tonight: readonly Piece[];
  /** The remaining pieces, each with its next turn. `inNights` is 0 if another shard runs it tonight. */
  readonly others: readonly { readonly piece: Piece; readonly inNights: number; readonly shard: number }[];
}

/** The share of the budget that is planned. Estimates assume empty caches, so a machine that has run before has more to spare. */
const plannedShare = 0.95;

/** Every night runs some pieces of each of these stages. */
const sampledStages = ['systems', 'mechanisms'];

export const totalEstimate = (pieces: readonly Piece[]): number =>
  pieces.reduce((sum, { estimate }) => sum + estimate, 0);

export const stageOf = ({ name }: Piece): string => name.replace(/\/.*/, '');

/** A filter is a stage, a piece, or else the end of the names of pieces. The setup that the selected pieces need is included. */
export function selectPieces(all: readonly Piece[], filters: readonly string[]): readonly Piece[] {
  if (filters.length === 0) return all;
  const selected = filters.flatMap((filter) => {
    const named = all.filter(({ name }) => `${name}/`.startsWith(`${filter}/`));
    const found = named.length > 0 ? named : all.filter(({ name }) => name.endsWith(`/${filter}`));
    if (found.length > 0) return found;
    const stages = [...new Set(all.map(stageOf))];
    const names = [...stages, ...all.map(({ name }) => name)];
    const hint = suggestion(filter, names, `Choose from: ${stages.join(', ')}.`);
    throw new HarnessError({ code: 'bad-usage', message: `Unknown stage or piece \`${filter}\`.`, hint });
  });
  return all.filter((piece) => selected.includes(piece) || isNeeded(piece, selected));
}

export function planNight(pieces: readonly Piece[], { day, budget, shard }: PlanOptions): Plan {
  const scheduled = (schedule: Piece['schedule']) => pieces.filter((piece) => piece.schedule === schedule);
  const [setup, always, rotating] = [scheduled('setup'), scheduled('always'), scheduled('rotating')];
  // The first shard runs what is due every night, so that only one machine builds its images.
  const fixed = Array.from({ length: shard.count }, (_, index) =>
    totalEstimate(index === 0 ? [...setup, ...always] : setup),
  );
  const largest = Math.max(0, ...rotating.map(({ estimate }) => estimate));
  requireBudget(budget, Math.max(...fixed, Math.min(...fixed) + largest) / plannedShare);

  const slots = pack(rotating, fixed, budget * plannedShare);
  const nights = slots.length / shard.count;
  const turns = slots.flatMap(({ night, shard, pieces }) => {
    // The end of a night is cut off if it runs late, so each cycle starts with a different piece.
    const first = Math.floor(day / nights) % Math.max(1, pieces.length);
    const inNights = (night + nights - (day % nights)) % nights;
    return [...pieces.slice(first), ...pieces.slice(0, first)].map((piece) => ({ piece, inNights, shard }));
  });
  const all = [...always.map((piece) => ({ piece, inNights: 0, shard: 1 })), ...turns];
  const own = all.filter((turn) => turn.inNights === 0 && turn.shard === shard.index);
  const work = own.map(({ piece }) => piece);
  // A setup piece that nothing needs was selected by name.
  const ownSetup = setup.filter((piece) => isNeeded(piece, work) || !isNeeded(piece, pieces));
  return { nights, tonight: [...ownSetup, ...work], others: all.filter((turn) => !own.includes(turn)) };
}

const isNeeded = ({ name }: Piece, by: readonly Piece[]): boolean => by.some(({ needs }) => needs.includes(name));

function requireBudget(budget: number, needed: number): void {
  if (budget >= needed) return;
  throw new HarnessError({
    code: 'bad-usage',
    message: 'The budget is too small for the pieces that run every night plus the longest other piece.',
    hint: `Use --budget ${Math.ceil(needed / 60_000)}m or more, or name the stages to run.`,
  });
}

/** One machine on one night. */
interface Slot {
  readonly night: number;
  readonly shard: number;
  readonly pieces: Piece[];
  load: number;
}

/**
 * Gives each piece, longest first, to the least loaded slot, and adds nights until no slot is over the capacity. Before that, each
 * slot gets one piece of each sampled stage.
 */
function pack(pieces: readonly Piece[], fixedLoads: readonly number[], capacity: number): Slot[] {
  const longestFirst = pieces.toSorted((a, b) => b.estimate - a.estimate);
  // With a night for each piece, everything fits. The bound also ends the loop if rounding says otherwise.
  for (let nights = 1; ; nights++) {
    const slots = Array.from({ length: nights }, (_, night) =>
      fixedLoads.map((load, index): Slot => ({ night, shard: index + 1, pieces: [], load })),
    ).flat();
    const left = new Set(longestFirst);
    const give = (slot: Slot, piece: Piece | undefined): void => {
      if (piece === undefined) return;
      left.delete(piece);
      slot.pieces.push(piece);
      slot.load += piece.estimate;
    };
    for (const stage of sampledStages) {
      for (const slot of slots)
        give(
          slot,
          [...left].findLast((piece) => stageOf(piece) === stage),
        );
    }
    for (const piece of left)
      give(
        slots.reduce((best, slot) => (slot.load < best.load ? slot : best)),
        piece,
      );
    if (nights >= pieces.length || slots.every(({ load }) => load <= capacity)) return slots;
  }
}

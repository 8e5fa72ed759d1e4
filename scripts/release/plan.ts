/** Decides which pieces a machine runs. The plan depends only on the list, so shards agree on it without communicating. */
import { sumBy } from 'es-toolkit';
import { suggestion } from '../../controller/options/values.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { needsEverything, type Piece, piece, setupScripts } from './pieces.ts';

export interface Shard {
  /** Counts from 1. */
  readonly index: number;
  readonly count: number;
}

export const totalEstimate = (pieces: readonly Piece[]): number => sumBy(pieces, ({ estimate }) => estimate);

/** A filter is a group, a piece, or else the end of the names of pieces. */
export function selectPieces(all: readonly Piece[], filters: readonly string[]): readonly Piece[] {
  if (filters.length === 0) return all;
  return [...new Set(filters.flatMap((filter) => piecesNamed(filter, all)))];
}

/** Gives each piece, longest first, to the shard that has the least to do. */
export function piecesOfShard(pieces: readonly Piece[], { index, count }: Shard): Piece[] {
  const shards = Array.from({ length: count }, (): Piece[] => []);
  for (const longest of pieces.toSorted((a, b) => b.estimate - a.estimate)) {
    const shortest = shards.reduce((best, shard) => (totalEstimate(shard) < totalEstimate(best) ? shard : best));
    shortest.push(longest);
  }
  return pieces.filter((each) => shards[index - 1]?.includes(each));
}

export function setupOf(pieces: readonly Piece[]): Piece[] {
  const needed = new Set(pieces.flatMap(({ needs }) => needs));
  return needsEverything.filter((name) => needed.has(name)).map((name) => piece(name, [[setupScripts[name]]], []));
}

function piecesNamed(filter: string, all: readonly Piece[]): Piece[] {
  const byStart = all.filter(({ name }) => name === filter || name.startsWith(`${filter}/`));
  if (byStart.length > 0) return byStart;
  const byEnd = all.filter(({ name }) => name.endsWith(`/${filter}`));
  if (byEnd.length > 0) return byEnd;
  const names = all.map(({ name }) => name);
  const groups = names.flatMap((name) => name.split('/', 1));
  const hint = suggestion(filter, [...groups, ...names], 'See --list, for both test:release and test:soak.');
  throw new HarnessError({ code: 'bad-usage', message: `Unknown group or piece \`${filter}\`.`, hint });
}

/** The table of moves, and what follows from it. */

import type { z } from 'zod';
import type { SmallerMoves, StoredMove } from '../../harness/core/search/round.ts';
import type { Tolerance } from '../../harness/core/search/tolerances.ts';
import { assert } from '../../harness/core/util/errors.ts';
import type { FieldsOf, MoveDefinition } from './moves/definition.ts';
import * as byExport from './moves/index.ts';

type Definition = (typeof byExport)[keyof typeof byExport];

export type MoveName = Definition['name'];

type MoveOf<One> =
  One extends MoveDefinition<infer Name, infer Shape> ? { readonly do: Name } & FieldsOf<Shape> : never;

export type Move = MoveOf<Definition>;

/** The functions of each take only its own fields, so give them only a move of that name. */
type AnyDefinition = MoveDefinition<MoveName, z.ZodRawShape>;

/** Sorted by name, because what a seed draws depends on their order. */
export const moves = (Object.values(byExport) as readonly unknown[] as readonly AnyDefinition[]).toSorted((a, b) =>
  a.name < b.name ? -1 : 1,
);

export function definitionOf(move: StoredMove): AnyDefinition {
  const definition = moves.find(({ name }) => name === move.do);
  assert(definition !== undefined, `the move \`${move.do}\` was not refused`);
  return definition;
}

export const smallerMoves: SmallerMoves = {
  cheaper: (move) => definitionOf(move).cheaper?.(move),
  plainer: (move) => definitionOf(move).plainer?.(move),
};

function nemesesOf(needsReplicas: boolean, tolerates: readonly Tolerance[] = []): string[] {
  const chosen = moves
    .filter(({ needs }) => needs.some(({ isOfReplicas }) => isOfReplicas) === needsReplicas)
    .filter(({ needs }) => needs.every(({ tolerance }) => tolerance === undefined || tolerates.includes(tolerance)));
  return [...new Set(chosen.flatMap(({ nemeses = [] }) => nemeses))];
}

interface ServiceKeys {
  readonly changes?: readonly string[];
  readonly tolerates?: readonly Tolerance[];
}

/** What any search may inject. If the service has `changes`, a kill makes a new member. */
export const nemesesOfSearch = ({ changes = [], tolerates }: ServiceKeys): string[] => [
  ...nemesesOf(false, tolerates),
  ...(changes.length > 0 ? ['kill'] : []),
];

/** What a scenario injects if its `Generation` has `replicas`, besides their crashes. */
export const nemesesOfReplicas: readonly string[] = nemesesOf(true);

export const moveDescriptions: Readonly<Record<string, string>> = Object.fromEntries(
  moves.map(({ name, about }) => [name, about]),
);

/** A kind of round makes some orders of steps more likely than a free drawing would. These are the parts that several kinds use. */

import type { Ending } from '#harness/core/search/round';
import type { Abilities } from '../abilities.ts';
import { after, type Draft, type Swarm } from './swarm.ts';

export interface RoundKind {
  /** A plural in plain words. */
  readonly name: string;
  /** Its share of the rounds of a long run. */
  readonly weight: number;
  /** Its share of the short trials, its number of rounds in one, and about how many usual trials that one costs (default: 1). */
  readonly trials: { readonly weight: number; readonly rounds: number; readonly cost?: number };
  /** Its share of the short trials of a service whose promises are mostly about it. */
  weightInTrials?(abilities: Abilities): number | undefined;
  /** The rates of its load on replicas, as multiples of the usual one. Any other service gets the usual rate. */
  readonly rates: readonly number[];
  /** The share of its rounds with hooks in the background. */
  readonly hookShare: number;
  /** Its endings, if the nodes elect a leader. */
  readonly endings: readonly Ending[];
  /** In a trial, it follows up to this many rounds of other kinds, because it is about what they leave behind. Default: 0. */
  readonly earlierRounds?: number;
  isPossible(abilities: Abilities): boolean;
  /** @param turn counts the rounds of this kind, from a random start */
  draw(swarm: Swarm, turn: number): Draft[];
}

export const silence = after(0, 'all', { do: 'silence' });
export const allReturn = (delayMs: number): Draft => after(delayMs, 'all', { do: 'return' });

export const repeat = (count: number, draw: () => Draft[]): Draft[] => Array.from({ length: count }, draw).flat();

export const sometimes = ({ random }: Swarm, share: number, ...drafts: Draft[]): Draft[] =>
  random.chance(share) ? drafts : [];

/** Slows all links, so that more messages are in flight at any moment. The delay is too short to cause an election. */
export const slowLinks = ({ between }: Swarm): Draft =>
  after(0, 'all', { do: 'slow', byMs: Math.ceil(between(1 / 50, 1 / 20)) });

/**
 * A shorter way to write the schedule language (`FaultPlan`), for pattern files and config files:
 *
 *     every([seconds(2), seconds(5)], mix([3, fault('partition', seconds(1))], [1, fault('kill', seconds(2))]))
 *
 * Plain data comes out: what is written here and what is given as JSON on the command line is the same.
 */
import type { FaultPlan, FaultRule, Span } from '../model/target.ts';
import type { JsonObject } from '../model/types.ts';

/** One fault, at once. */
export const fault = (nemesis: string, lasts: Span, options: JsonObject = {}): FaultRule => ({
  nemesis,
  lasts,
  options,
});

export const at = (time: Span, of: FaultPlan): FaultPlan => ({ at: time, of });

/** Again and again, at most `times`. */
export const every = (time: Span, of: FaultPlan, times?: number): FaultPlan =>
  times === undefined ? { every: time, of } : { every: time, of, times };

export const sequence = (...all: readonly FaultPlan[]): FaultPlan => ({ sequence: all });
export const parallel = (...all: readonly FaultPlan[]): FaultPlan => ({ parallel: all });
export const mix = (...all: readonly (readonly [weight: number, of: FaultPlan])[]): FaultPlan => ({ mix: all });
export const during = (from: Span, to: Span, of: FaultPlan): FaultPlan => ({ during: [from, to], of });
export const swarm = (...all: readonly FaultPlan[]): FaultPlan => ({ swarm: all });

/** The names of all nemeses that it could call, sorted. */
export const nemesesOf = (plan: FaultPlan): string[] =>
  [...new Set(rulesOf(plan).map(({ nemesis }) => nemesis))].sort();

/** All single faults in it. */
export const rulesOf = (plan: FaultPlan): FaultRule[] => ('nemesis' in plan ? [plan] : partsOf(plan).flatMap(rulesOf));

/** What it is made of; nothing for a single fault. */
function partsOf(plan: FaultPlan): readonly FaultPlan[] {
  if ('nemesis' in plan) return [];
  if ('of' in plan) return [plan.of];
  if ('sequence' in plan) return plan.sequence;
  if ('parallel' in plan) return plan.parallel;
  if ('mix' in plan) return plan.mix.map(([, of]) => of);
  return plan.swarm;
}

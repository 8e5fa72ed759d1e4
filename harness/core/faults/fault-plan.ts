/**
 * Builders for fault plans. They return the same plain data that `--fault-plan` accepts as JSON.
 *
 *     every(['2s', '5s'], mix([3, fault('partition', '1s')], [1, fault('kill', '2s')]))
 */
import { type FaultPlanInput, resolveFaultPlan, resolveOptions, resolveSpan, type SpanInput } from '../model/inputs.ts';
import type { FaultPlan, FaultRule } from '../model/target.ts';
import type { JsonObject } from '../model/types.ts';

/** Injects one fault immediately and heals it after `duration`. */
export const fault = (nemesis: string, duration: SpanInput, options: JsonObject = {}): FaultRule => ({
  nemesis,
  lasts: resolveSpan(duration, 'lasts'),
  options: resolveOptions(options),
});

/** Starts `of` after a delay. */
export const at = (delay: SpanInput, of: FaultPlanInput): FaultPlan => resolveFaultPlan({ at: delay, of });

/** Repeats `of` at an interval, at most `times` times. Default: until the load ends. */
export const every = (interval: SpanInput, of: FaultPlanInput, times?: number): FaultPlan =>
  resolveFaultPlan(times === undefined ? { every: interval, of } : { every: interval, of, times });

/** Starts each plan when the previous one has ended. */
export const sequence = (...plans: readonly FaultPlanInput[]): FaultPlan => resolveFaultPlan({ sequence: plans });

/** Starts all plans at the same time. */
export const parallel = (...plans: readonly FaultPlanInput[]): FaultPlan => resolveFaultPlan({ parallel: plans });

/** Picks one of the plans at random, by weight. */
export const mix = (...plans: readonly (readonly [weight: number, of: FaultPlanInput])[]): FaultPlan =>
  resolveFaultPlan({ mix: plans });

/** Starts `of` at `from` and stops it at `to`. */
export const during = (from: SpanInput, to: SpanInput, of: FaultPlanInput): FaultPlan =>
  resolveFaultPlan({ during: [from, to], of });

/** Includes each plan in half of the runs (swarm testing). */
export const swarm = (...plans: readonly FaultPlanInput[]): FaultPlan => resolveFaultPlan({ swarm: plans });

/** Returns the sorted names of all nemeses that a plan can use. */
export const nemesesOf = (plan: FaultPlan): string[] =>
  [...new Set(rulesOf(plan).map(({ nemesis }) => nemesis))].sort();

/** Returns the nemeses that a plan uses on every seed, if the run is long enough. */
export function certainNemesesOf(plan: FaultPlan): string[] {
  if ('mix' in plan || 'swarm' in plan || ('times' in plan && plan.times === 0)) return [];
  return 'nemesis' in plan ? [plan.nemesis] : childrenOf(plan).flatMap(certainNemesesOf);
}

/** Returns all single faults in a plan. */
export const rulesOf = (plan: FaultPlan): FaultRule[] =>
  'nemesis' in plan ? [plan] : childrenOf(plan).flatMap(rulesOf);

function childrenOf(plan: Exclude<FaultPlan, FaultRule>): readonly FaultPlan[] {
  if ('of' in plan) return [plan.of];
  if ('sequence' in plan) return plan.sequence;
  if ('parallel' in plan) return plan.parallel;
  if ('mix' in plan) return plan.mix.map(([, of]) => of);
  return plan.swarm;
}

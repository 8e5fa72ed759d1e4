/** Idle gaps and bursts that are measured by a target's own timeouts and capacities. */
import { amountsAround, durationsAround } from '../model/boundaries.ts';
import type { FaultPlan, Range, Scenario } from '../model/pattern.ts';
import type { VariantSettings } from '../model/types.ts';

/** Without a duration in the settings, a burst follows a pause of this length. */
const brief: Range = [10_000_000, 100_000_000];

/** A larger burst would take most of a run's time to simulate and to check. */
const largestBurst = 256;

/**
 * Repeatedly pauses the clients for about as long as one of the durations in the settings, and then sends about as many
 * requests at once as one of its sizes. The last quarter of the run is left alone.
 */
export function boundaryLoad(
  settings: VariantSettings,
  { duration, rate }: Pick<Scenario, 'duration' | 'rate'>,
): FaultPlan {
  // A pause that is no longer than the usual time between two requests adds nothing.
  const durations = durationsAround(settings, 0.45 * duration).filter(([, max]) => max > 2e9 / rate);
  const amounts = amountsAround(settings, Math.min(largestBurst, (rate * duration) / 4e9)).filter(
    (amount) => amount > 1,
  );
  const bursts = [{}, ...amounts.map((burst) => ({ burst }))];
  const lulls = (durations.length === 0 ? [brief] : durations).flatMap((lasts) =>
    bursts.map((options) => [1, { nemesis: 'lull', options, lasts }] as const),
  );
  const lull: FaultPlan = { at: { share: [0.05, 0.2] }, of: { mix: lulls } };
  return { during: [0, { share: [0.75, 0.75] }], of: { every: 0, of: lull } };
}

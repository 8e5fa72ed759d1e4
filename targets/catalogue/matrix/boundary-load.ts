/** Idle gaps and bursts that are measured by a target's own timeouts and capacities. */
import { amountsAround, durationsAround } from '#harness/core/model/boundaries';
import type { FaultPlan, Range, Scenario } from '#harness/core/model/pattern';
import type { VariantSettings } from '#harness/core/model/types';

/** Without a duration in the settings, a burst follows a pause of this length. */
const brief: Range = [10_000_000, 100_000_000];

/**
 * Repeatedly pauses the clients for about as long as one of the durations in the settings, and then sends about as many
 * requests at once as one of its sizes. The last quarter of the run is left alone.
 */
export function boundaryLoad(
  settings: VariantSettings,
  { duration, rate, concurrency }: Pick<Scenario, 'duration' | 'rate' | 'concurrency'>,
): FaultPlan {
  const meanGap = 1e9 / rate;
  const windows = durationsAround(settings, 0.45 * duration).filter(([, max]) => max > 2 * meanGap);
  const durations = windows.length === 0 ? [brief] : windows;
  // After a larger burst, a target could be busy for the rest of the run, and too few operations would succeed.
  const amounts = amountsAround(settings, Math.min(2 * concurrency, duration / meanGap / 4));
  const bursts = [{}, ...amounts.filter((amount) => amount > 1).map((burst) => ({ burst }))];
  // Each duration and each amount occurs at least once. All their combinations would make the plan very large.
  const lulls = Array.from({ length: Math.max(durations.length, bursts.length) }, (_, index): [number, FaultPlan] => [
    1,
    {
      nemesis: 'lull',
      options: bursts[index % bursts.length] ?? {},
      lasts: durations[index % durations.length] ?? brief,
    },
  ]);
  const afterSomeLoad: FaultPlan = { at: { share: [0.05, 0.2] }, of: { mix: lulls } };
  return { during: [0, { share: [0.75, 0.75] }], of: { every: 0, of: afterSomeLoad } };
}

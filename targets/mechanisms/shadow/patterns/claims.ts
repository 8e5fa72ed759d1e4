/** The specification's recommended resolution and claims for shadow traffic, and the signals. */
import { percentile } from '#harness/core/measure/latency';
import type { Interval } from '#harness/core/measure/phases';
import { increasesOf } from '#harness/core/measure/series';
import type { History } from '#harness/core/model/types';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { answeredWithin, changeSettings, healthyAgain } from '../../parts/recovery.ts';
import { above, ratioAbove } from '../../parts/signals.ts';

const quotes = {
  risk: 'Mirroring affects production',
  divergence: "The comparison misreports the shadow's responses",
} as const;

/** The limit tolerates brief stalls, each of which delays all five clients once. */
export const slowProduction = above('slow-production', quotes.risk, {
  metric: 'shadow_late_answers_total',
  limit: 9,
  what: 'production responses were late',
});

export const foreignWrites = above('foreign-writes', quotes.risk, {
  metric: 'shadow_foreign_writes_total',
  limit: 0,
  what: 'shadow writes reached production',
});

export const everythingDiffers = ratioAbove('everything-differs', quotes.divergence, {
  metric: 'shadow_divergences_total',
  of: 'shadow_compared_total',
  limit: 0.7,
  what: 'all answers were reported as different',
});

export const unreportedErrors = above('untold-errors', quotes.divergence, {
  metric: 'shadow_errors_dropped_total',
  limit: 0,
  what: 'shadow errors went unreported',
});

export const switchedOff: Resolution = {
  quote: 'Stop mirroring traffic',
  about: 'mirroring is disabled',
  act: changeSettings({ copiedShare: 0 }, 'mirror'),
  recoveredAt: healthyAgain(answeredWithin(200)),
};

const faultIntervals = ({ faults, endedAt }: History): readonly Interval[] =>
  faults.filter(({ skipped }) => skipped === undefined).map(({ from, until = endedAt }) => ({ from, to: until }));

export const noRisk: Claim = {
  id: 'shadow/risk-zero',
  quote: 'A new version can be tested safely on mirrored traffic',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const intervals = faultIntervals(fixed);
    const load = fixed.operations.filter(({ phase }) => phase !== 'final');
    const part = (isDuringFault: boolean) =>
      load.filter(
        ({ calledAt }) => intervals.some(({ from, to }) => calledAt >= from && calledAt < to) === isDuringFault,
      );
    const latency = (isDuringFault: boolean): number =>
      percentile(
        part(isDuringFault).map(({ calledAt, returnedAt = fixed.endedAt }) => (returnedAt - calledAt) / 1e6),
        0.9,
      ) ?? 0;
    const lost = part(true).filter(({ completion }) => completion.type === 'info').length;
    const [during, before] = [latency(true), latency(false)];
    if (part(true).length === 0 || part(false).length === 0) return undefined;
    const measured = `while the shadow was slow or down, ${lost} of ${part(true).length} requests got no response and p90 latency was ${during.toFixed(1)} ms (baseline: ${before.toFixed(1)} ms)`;
    return { measured, holds: lost === 0 && during <= 2 * before + 5 };
  },
};

export const twofold: Claim = {
  id: 'shadow/overhead-double',
  quote: 'Mirroring doubles the work',
  measure({ fixed }) {
    // If production is under a fault or requests are duplicated, the two do not get the same work.
    if (fixed === undefined || fixed.faults.some(({ nodes }) => nodes.includes('v1'))) return undefined;
    const production = fixed.header.nodes.find((node) => node === 'v1');
    const served = increasesOf(fixed, 'shadow_requests_total');
    const sum = (ofProduction: boolean): number =>
      served.filter(({ node }) => (node === production) === ofProduction).reduce((total, { by }) => total + by, 0);
    if (sum(true) === 0) return undefined;
    const factor = 1 + sum(false) / sum(true);
    const measured = `production and shadow together handled ${factor.toFixed(2)} times the production load`;
    return { measured, holds: factor > 1.5 && factor <= 2.05 };
  },
};

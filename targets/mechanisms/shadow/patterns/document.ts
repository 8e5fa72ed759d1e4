/** What the document recommends and claims of shadow traffic, for runs to show. */
import { increasesOf, quantile, type Stretch } from '../../../../harness/core/measure/series.ts';
import type { Claim, Resolution } from '../../../../harness/core/model/target.ts';
import type { History } from '../../../../harness/core/model/types.ts';
import { answeredWithin, changeSettings, wellAgain } from '../../parts/recovery.ts';
import { above, portion } from '../../parts/signals.ts';

/** The document gives M20 no detection line; each signal quotes the line of its table that it watches. */
const quotes = { risk: 'Zero to production', divergence: 'Shadow divergence' } as const;

/** Each time that a process stands still for a moment makes all five clients wait once. */
export const slowProduction = above('slow-production', quotes.risk, {
  ...{ metric: 'shadow_late_answers_total', limit: 9 },
  what: 'answers of production came late',
});

export const foreignWrites = above('foreign-writes', quotes.risk, {
  ...{ metric: 'shadow_foreign_writes_total', limit: 0 },
  what: 'writes of the shadow reached production',
});

export const everythingDiffers = portion('everything-differs', quotes.divergence, {
  ...{ metric: 'shadow_divergences_total', of: 'shadow_compared_total', limit: 0.7 },
  what: 'all answers were reported as different',
});

export const untoldErrors = above('untold-errors', quotes.divergence, {
  ...{ metric: 'shadow_errors_dropped_total', limit: 0 },
  what: 'errors of the shadow were reported to nobody',
});

export const switchedOff: Resolution = {
  quote: 'Recovery: Disable shadow',
  about: 'no request is copied any more',
  act: changeSettings({ copiedShare: 0 }, 'mirror'),
  recoveredAt: wellAgain(answeredWithin(200)),
};

/** In which of these times the shadow was ill. */
const illnesses = ({ faults, endedAt }: History): readonly Stretch[] =>
  faults.filter(({ skipped }) => skipped === undefined).map(({ from, until = endedAt }) => ({ from, to: until }));

export const noRisk: Claim = {
  id: 'shadow/risk-zero',
  quote: 'Risk: Zero to production',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const ill = illnesses(fixed);
    const load = fixed.operations.filter(({ phase }) => phase !== 'final');
    const part = (isIll: boolean) =>
      load.filter(({ calledAt }) => ill.some(({ from, to }) => calledAt >= from && calledAt < to) === isIll);
    const latency = (isIll: boolean): number =>
      quantile(
        part(isIll).map(({ calledAt, returnedAt = fixed.endedAt }) => (returnedAt - calledAt) / 1e6),
        0.9,
      ) ?? 0;
    const lost = part(true).filter(({ completion }) => completion.type === 'info').length;
    const [during, before] = [latency(true), latency(false)];
    if (part(true).length === 0 || part(false).length === 0) return undefined;
    const measured = `while the shadow was slow or dead, ${lost} of ${part(true).length} requests had no answer, and 90 % were answered within ${during.toFixed(1)} ms; at other times within ${before.toFixed(1)} ms`;
    return { measured, holds: lost === 0 && during <= 2 * before + 5 };
  },
};

export const twofold: Claim = {
  id: 'shadow/overhead-double',
  quote: 'Overhead: 2x compute for shadow',
  measure({ fixed }) {
    // Where production is ill, or requests come twice, the two do not get the same work.
    if (fixed === undefined || fixed.faults.some(({ nodes }) => nodes.includes('v1'))) return undefined;
    const production = fixed.header.nodes.find((node) => node === 'v1');
    const served = increasesOf(fixed, 'shadow_requests_total');
    const sum = (ofProduction: boolean): number =>
      served.filter(({ node }) => (node === production) === ofProduction).reduce((total, { by }) => total + by, 0);
    if (sum(true) === 0) return undefined;
    const factor = 1 + sum(false) / sum(true);
    const measured = `production and shadow together served ${factor.toFixed(2)} times what production served`;
    return { measured, holds: factor > 1.5 && factor <= 2.05 };
  },
};

/** A program may crash only because it ran on another version than its image has, so the failure names both. */
import type { History } from '../model/types.ts';
import type { Verdict } from '../model/verdict.ts';

const crashAnomalies = ['node-crashed', 'no-recovery'];

export function withStandIns(verdicts: readonly Verdict[], { header, events }: History): readonly Verdict[] {
  const crashed = events.find(({ kind, node }) => kind === 'crashed' && header.standIns?.[node] !== undefined);
  if (crashed === undefined) return verdicts;
  const extend = (text: string): string =>
    `${text.replace(/\.$/, '')}. ${crashed.node} ran on ${header.standIns?.[crashed.node]}.`;
  return verdicts.map((verdict) => {
    if (verdict.valid !== 'invalid') return verdict;
    const anomalies = verdict.anomalies.map((anomaly) =>
      crashAnomalies.includes(anomaly.name) ? { ...anomaly, because: extend(anomaly.because) } : anomaly,
    );
    const isOfCrash = crashAnomalies.includes(anomalies[0]?.name ?? '');
    return { ...verdict, anomalies, summary: isOfCrash ? extend(verdict.summary) : verdict.summary };
  });
}

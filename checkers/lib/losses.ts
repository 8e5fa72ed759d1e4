/** Says how much data was lost. A report shows one lost value, which reads the same whether it is the only one or one of thousands. */
import { counted, formatCount } from '../../harness/core/measure/format.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';

interface Extent {
  /** The name of the anomalies that are losses. */
  readonly anomaly: string;
  /** Default: one for each of those anomalies. */
  readonly lost?: number;
  readonly of: number;
  /** Such as `acknowledged write`. */
  readonly noun: string;
}

export function withLossCount(anomalies: readonly Anomaly[], { anomaly, lost, of, noun }: Extent): Anomaly[] {
  const count = lost ?? anomalies.filter(({ name }) => name === anomaly).length;
  return withRemark(anomalies, anomaly, () => lossText(count, of, noun));
}

const lossText = (lost: number, of: number, noun: string): string =>
  `In all, ${formatCount(lost)} of ${counted(of, noun)} ${lost === 1 ? 'was' : 'were'} lost${wholeText(lost, of)}.`;

/** One value may be all that a shrunk run has. */
export const wholeText = (lost: number, of: number): string =>
  lost === of && of > 1 ? ', which is all of the data' : '';

/** Adds a sentence to each anomaly of this name. It is made only if there is one. */
export function withRemark(anomalies: readonly Anomaly[], name: string, remarkOf: () => string): Anomaly[] {
  if (!anomalies.some((one) => one.name === name)) return [...anomalies];
  const remark = remarkOf();
  return anomalies.map((one) => (one.name === name ? remarked(one, remark) : one));
}

export const remarked = (anomaly: Anomaly, remark: string): Anomaly => ({
  ...anomaly,
  because: `${anomaly.because.replace(/\.?$/, '.')} ${remark}`,
});

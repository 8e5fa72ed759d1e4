// The result of the checks in this folder. Each tests one guarantee, so any anomaly makes the verdict `invalid`.
import { ruledOut } from '../consistency/models.ts';
import type { Anomaly, Result } from '../types.ts';

/** The result of a single-purpose check such as `checkBank`. Any anomaly makes the verdict `invalid`. */
export interface DerivedResult extends Omit<Result, 'counts'> {
  /** The number of committed transactions that were checked. */
  readonly judged: number;
}

/** Reports at most `limit` anomalies per type, and lists every type. */
export function resultOf(anomalies: readonly Anomaly[], checked: number, limit = 8): DerivedResult {
  const byType = new Map<string, Anomaly[]>();
  for (const anomaly of anomalies) {
    const known = byType.get(anomaly.type);
    if (known) known.push(anomaly);
    else byType.set(anomaly.type, [anomaly]);
  }
  const types = [...byType.keys()].sort();
  return {
    verdict: anomalies.length > 0 ? 'invalid' : checked > 0 ? 'valid' : 'unknown',
    ...(anomalies.length > 0 || checked > 0 ? {} : { reason: 'there is no committed transaction to check' }),
    anomalies: types.flatMap((type) => byType.get(type)?.slice(0, limit) ?? []),
    anomalyTypes: types,
    ...ruledOut(types),
    judged: checked,
  };
}

export function undecidable(reason: string): DerivedResult {
  return { ...resultOf([], 0), reason };
}

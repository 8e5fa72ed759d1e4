// Builds the result from the anomalies. The verdict depends only on the requested models, but all anomalies are listed,
// together with the models that they rule out.
import { forbidden, ruledOut } from './consistency/models.ts';
import type { Anomaly, CheckOptions, Result } from './types.ts';

/** Collects anomalies by type, and builds only those that will be reported. */
export interface Findings {
  /** For `also`, see `Anomaly.also`. */
  add(type: string, make: () => Anomaly, also?: readonly string[]): void;
  all(): readonly Anomaly[];
  /** The `also` types of all anomalies, including those beyond the reporting limit. */
  alsoTypes(): ReadonlySet<string>;
}

export function findings(options: CheckOptions): Findings {
  const limit = options.most ?? 8;
  const found = new Map<string, Anomaly[]>();
  const alsoTypes = new Set<string>();
  return {
    add(type, make, also = []) {
      for (const other of also) alsoTypes.add(other);
      const existing = found.get(type);
      if (existing === undefined) found.set(type, [make()]);
      else if (existing.length < limit) existing.push(make());
    },
    all: () => [...found.values()].flat(),
    alsoTypes: () => alsoTypes,
  };
}

export function toResult(
  anomalies: readonly Anomaly[],
  options: CheckOptions,
  counts: Result['counts'],
  alsoTypes: ReadonlySet<string> = new Set(),
): Result {
  const forbiddenTypes = forbidden(options.consistency ?? ['strict-serializable']);
  const types = new Set(anomalies.map((anomaly) => anomaly.type));
  const everything = new Set([...types, ...alsoTypes]);
  const invalid = [...everything].some((type) => forbiddenTypes.has(type));
  const isForbidden = ({ type, also = [] }: Anomaly) => [type, ...also].some((name) => forbiddenTypes.has(name));
  const { not } = ruledOut(types);
  const all = ruledOut(everything);
  return {
    verdict: invalid ? 'invalid' : counts.committed > 0 ? 'valid' : 'unknown',
    reason:
      !invalid && counts.committed === 0
        ? 'no transaction is known to have committed, so there is nothing to check'
        : undefined,
    anomalies: [...anomalies.filter(isForbidden), ...anomalies.filter((anomaly) => !isForbidden(anomaly))],
    anomalyTypes: [...types].sort(),
    not,
    alsoNot: [...all.not, ...all.alsoNot].filter((model) => !not.includes(model)).sort(),
    strongest: all.strongest,
    counts,
  };
}

/** The result for a history that violates a precondition of the checker, such as unique writes. */
export function unknown(reason: string, transactions: number): Result {
  const counts = { transactions, committed: 0, microOperations: 0, edges: 0 };
  const none: readonly string[] = [];
  return {
    verdict: 'unknown',
    reason,
    anomalies: [],
    anomalyTypes: none,
    not: none,
    alsoNot: none,
    strongest: none,
    counts,
  };
}

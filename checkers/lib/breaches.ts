/** Builds a checker for a rule that each case either keeps or violates, with no statistics involved. */
import { formatCount } from '../../harness/core/measure/format.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';

export interface Case {
  readonly at: Nanos;
  readonly operations?: readonly number[];
  /** A sentence that describes the violation, or undefined if there is none. */
  readonly breach: string | undefined;
}

export interface BreachesOptions {
  readonly name: string;
  readonly anomaly: string;
  /** A plural noun for the cases, such as `estimates`. */
  readonly what: string;
  cases(history: History): readonly Case[];
}

/** The checker is skipped if there are no cases. */
export const breaches = ({ name, anomaly, what, cases }: BreachesOptions): Checker => ({
  name,
  check(history) {
    const all = cases(history);
    if (all.length === 0) return abstained(name, `there were no ${what}`, [anomaly]);
    const anomalies: Anomaly[] = [];
    for (const { at, operations = [], breach } of all) {
      if (breach !== undefined) anomalies.push({ name: anomaly, because: breach, operations, at });
    }
    const text = `${formatCount(all.length)} ${what}, ${formatCount(anomalies.length)} wrong`;
    if (anomalies.length === 0) return valid(name, text);
    return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
  },
});

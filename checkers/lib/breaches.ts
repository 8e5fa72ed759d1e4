/** For promises that single cases keep or break, without any statistics: a checker is then a list of cases and one question. */
import type { History, Nanos } from '../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';

export interface Case {
  readonly at: Nanos;
  readonly operations?: readonly number[];
  /** One sentence with the values, where this case breaks the promise. */
  readonly breach: string | undefined;
}

export interface BreachesOptions {
  readonly name: string;
  readonly anomaly: string;
  /** What the cases are, as a plural: `estimates`. */
  readonly what: string;
  cases(history: History): readonly Case[];
}

/** Without any case it leaves the verdict to others. */
export const breaches = ({ name, anomaly, what, cases }: BreachesOptions): Checker => ({
  name,
  check(history) {
    const all = cases(history);
    if (all.length === 0) return abstained(name, `not judged: there were no ${what}`);
    const anomalies = all.flatMap(({ at, operations = [], breach }): Anomaly[] =>
      breach === undefined ? [] : [{ name: anomaly, because: breach, operations, at }],
    );
    const text = `${all.length} ${what}, ${anomalies.length} wrong`;
    if (anomalies.length === 0) return valid(name, text);
    return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
  },
});

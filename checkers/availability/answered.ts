/**
 * Checks that every action completed as `ok` at least once, because otherwise the run did not test it. This is Jepsen's
 * `stats` checker, except that the result is inconclusive rather than a failure: no guarantee was violated.
 */
import { formatCount } from '../../harness/core/measure/format.ts';
import { isUnsupported } from '../../harness/core/measure/outcomes.ts';
import { type Checker, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface AnsweredOptions {
  /** Optional actions, which the target may reject as `not-supported`. Default: none. */
  readonly spare?: readonly string[];
}

const name = 'answered';

export const answered = ({ spare = [] }: AnsweredOptions = {}): Checker => ({
  name,
  check({ operations }) {
    if (operations.length === 0) return unknown(name, 'no operations ran');
    const counts: string[] = [];
    const untested: string[] = [];
    for (const action of new Set(operations.map((operation) => operation.action))) {
      const calls = operations.filter((operation) => operation.action === action);
      const errors = calls.flatMap(({ completion }) => (completion.type === 'ok' ? [] : [completion.error]));
      counts.push(`${action} ${formatCount(calls.length - errors.length)} of ${formatCount(calls.length)}`);
      if (errors.length < calls.length || (spare.includes(action) && calls.some(isUnsupported))) continue;
      untested.push(`no \`${action}\` was ever ok (${errors[0]})`);
    }
    const text = `ok: ${counts.join(', ')}`;
    return untested.length === 0 ? valid(name, text) : unknown(name, `${untested.join('; ')}. ${text}`);
  },
});

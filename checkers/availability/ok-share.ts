/**
 * Checks the success rate of the whole run, for systems that promise to respond during any network fault. This is
 * Maelstrom's `--availability` (src/maelstrom/checker.clj), except that a failed precondition counts as a success.
 *
 * Anomaly: `unavailable`.
 */
import { formatCount, percent } from '../../harness/core/measure/format.ts';
import { countedOperations, succeeded } from '../../harness/core/measure/outcomes.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

export interface OkShareOptions {
  /** Minimum share of operations that must succeed, from 0 to 1. Default: 1 (total availability). */
  readonly least?: number;
}

const name = 'ok-share';

export const okShare = ({ least = 1 }: OkShareOptions = {}): Checker => ({
  name,
  check(history) {
    const operations = countedOperations(history);
    if (operations.length === 0) return unknown(name, 'no operation completed');
    const failures = operations.filter((operation) => !succeeded(operation));
    const successes = operations.length - failures.length;
    const share = successes / operations.length;
    const text = `${formatCount(successes)} of ${formatCount(operations.length)} operations succeeded`;
    const details = { okShare: share, least };
    const [first] = failures;
    if (first === undefined || share >= least) return valid(name, text, details);
    const { index, action, node, completion } = first;
    const error = completion.type === 'ok' ? '' : `: ${completion.error}`;
    const because = `Unavailable: ${text} (required: ${percent(least)}). The first failure was \`${action}\` on ${node} (operation ${index})${error}.`;
    const shown = failures.slice(0, 5).map((operation) => operation.index);
    return invalid(name, [{ name: 'unavailable', because, operations: shown }], text, details);
  },
});

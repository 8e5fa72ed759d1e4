// Regular and safe registers with any number of writers. Each read is checked independently, so two reads may observe
// two writes in opposite orders. That is why these checks take O(n log n), while linearizability needs a search.

import { isLost, NEVER, type Span, spanOf } from '../decide/span.ts';
import { describeOperation } from '../model.ts';
import type { RegisterInput } from '../models/register.ts';
import type { Operation } from '../types.ts';
import { canonicalKey } from '../util/key.ts';
import { countWhile, groupBy } from '../util/lists.ts';
import { sortBy } from '../util/sort.ts';

/** The result of `checkRegular` or `checkSafe`. */
export interface RegularResult {
  readonly verdict: 'valid' | 'invalid';
  /** Every illegal read, sorted by return. */
  readonly violations: readonly RegisterViolation[];
}

/** An illegal read. Numbers are indices into the history. */
export interface RegisterViolation {
  readonly read: number;
  /**
   * A write that came entirely after every write of the value and entirely before the read. Absent if the value was not
   * written in time.
   */
  readonly overwrittenBy?: number;
  readonly message: string;
}

/**
 * Checks a history against a *regular* register (Lamport 1986, "On interprocess communication"). For multiple writers
 * it uses the *weak* condition of Shao, Welch, Pierce and Lee ("Multiwriter consistency conditions for shared memory
 * registers", SIAM J. Comput. 2011): for each read, some order of that read and all writes respects real time and has
 * the read return the latest write, or the initial value.
 *
 * Equivalently, a read returns the value of a write that was called before the read returned, with no other write
 * entirely between the two. A lost write precedes nothing. Lost and unobserved reads are ignored. Values are compared
 * as JSON and may repeat.
 */
export function checkRegular<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  options: { readonly initial: V },
): RegularResult {
  return check(operations, options.initial, false);
}

/**
 * Checks a history against a *safe* register (Lamport 1986). A read that overlaps a write may return anything, and
 * other reads are checked as in `checkRegular`. A lost write overlaps every later read.
 */
export function checkSafe<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  options: { readonly initial: V },
): RegularResult {
  return check(operations, options.initial, true);
}

function check<V>(operations: readonly Operation<RegisterInput<V>, V>[], initial: V, isSafe: boolean): RegularResult {
  const at = ({ op }: Span) => operations[op] as Operation<{ readonly action: string; readonly value?: V }>;
  const spans = operations.map(spanOf);
  const writes = spans.filter((span) => at(span).input.action !== 'read');
  const reads = spans.filter((span) => at(span).input.action === 'read' && at(span).output !== undefined);
  const byValue = groupBy(writes, (write) => canonicalKey(at(write).input.value));
  const lastReturn = new Map([...byValue].map(([key, same]) => [key, latest(same, 'call', 'return')]));
  const anyReturn = latest(writes, 'call', 'return');
  const lastCall = latest(writes, 'return', 'call');

  const violations: RegisterViolation[] = [];
  for (const read of sortBy(reads, (span) => span.return)) {
    const isInTime = (write: Span): boolean => write.call <= read.return;
    if (isLost(read) || (isSafe && (anyReturn(isInTime)?.return ?? -NEVER) >= read.call)) continue;
    const { output, process, input } = at(read);
    const key = canonicalKey(output);
    // When the last write of this value returned. The initial value counts as written at minus infinity.
    const written = lastReturn.get(key)?.(isInTime)?.return ?? (key === canonicalKey(initial) ? -NEVER : undefined);
    const before = lastCall((write) => write.return < read.call);
    const describe = (reason: string) =>
      `${describeOperation(input, output)} by process ${process} cannot be explained: ${reason}`;
    if (written === undefined) {
      violations.push({
        read: read.op,
        message: describe('no write of this value was called before the read returned'),
      });
    } else if (before && written < before.call) {
      const other = `${describeOperation(at(before).input, undefined)} by process ${at(before).process}`;
      const message = describe(`stale read, because ${other} had overwritten the value before the read was called`);
      violations.push({ read: read.op, overwrittenBy: before.op, message });
    }
  }
  return { verdict: violations.length === 0 ? 'valid' : 'invalid', violations };
}

/** Builds a query: among the writes whose `by` time is early enough, which has the latest `of` time? */
function latest(writes: readonly Span[], by: 'call' | 'return', of: 'call' | 'return') {
  const sorted = sortBy(writes, (write) => write[by]);
  const greatest: Span[] = [];
  for (const write of sorted) {
    const before = greatest.at(-1) ?? write;
    greatest.push(write[of] > before[of] ? write : before);
  }
  return (isEarly: (write: Span) => boolean): Span | undefined => greatest[countWhile(sorted, isEarly) - 1];
}

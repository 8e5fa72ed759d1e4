// Regular and safe registers, with any number of writers. Each read is judged by itself. Two reads may see two
// writes in opposite orders and both be right, which is why this takes n log n where linearizability needs a search.

import { isLost, NEVER, type Span, spanOf } from '../decide/span.ts';
import { canonicalKey } from '../key.ts';
import { countWhile, groupBy } from '../lists.ts';
import { describeOperation } from '../model.ts';
import type { RegisterInput } from '../models/register.ts';
import { sortBy } from '../sort.ts';
import type { Operation } from '../types.ts';

export interface RegularResult {
  readonly verdict: 'valid' | 'invalid';
  /** Every read that cannot be explained, by its return. */
  readonly violations: readonly RegisterViolation[];
}

/** All numbers are indices into the checked operations. */
export interface RegisterViolation {
  readonly read: number;
  /** The write that proves it: it came wholly after every write of the value and wholly before the read. Absent: nobody wrote the value in time. */
  readonly overwrittenBy?: number;
  readonly message: string;
}

/**
 * Decides whether the history is that of a *regular* register (Lamport 1986, "On interprocess communication"), for many
 * writers in the weakest of the forms of Shao, Welch, Pierce and Lee ("Multiwriter consistency conditions for shared memory
 * registers", SIAM J. Comput. 2011; first Shao, Pierce and Welch, DISC 2003), there *weak*: for each read by itself there is an
 * order of that read and all writes which agrees with real time, in which the read returns the value of the last write before
 * it, or the initial value if there is none.
 *
 * That is: the read returns the value of a write that was called before the read returned, such that no other write came
 * between the two (called after the one returned, returned before the read was called). A lost write never has to come before
 * anything; reads that were lost or not seen say nothing. Values are JSON, compared by value, and may repeat.
 */
export function checkRegular<V>(
  operations: readonly Operation<RegisterInput<V>, V>[],
  options: { readonly initial: V },
): RegularResult {
  return check(operations, options.initial, false);
}

/**
 * The same for a *safe* register (Lamport 1986), which may return anything while a write is under way: only a read that no
 * write overlaps must be explained as by `checkRegular`. A lost write is under way for ever, so after it nothing is convicted.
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
    // When the last write of the value returned; that of the initial one did before all time.
    const written = lastReturn.get(key)?.(isInTime)?.return ?? (key === canonicalKey(initial) ? -NEVER : undefined);
    const before = lastCall((write) => write.return < read.call);
    const because = (why: string) =>
      `${describeOperation(input, output)} by process ${process} cannot be explained: ${why}`;
    if (written === undefined) {
      violations.push({ read: read.op, message: because('nobody had asked to write this before it returned') });
    } else if (before && written < before.call) {
      const other = `${describeOperation(at(before).input, undefined)} by process ${at(before).process}`;
      const message = because(`before it was called, ${other} had replaced the value`);
      violations.push({ read: read.op, overwrittenBy: before.op, message });
    }
  }
  return { verdict: violations.length === 0 ? 'valid' : 'invalid', violations };
}

/** Answers: of the writes whose `by` is early enough, which has the latest `of`? */
function latest(writes: readonly Span[], by: 'call' | 'return', of: 'call' | 'return') {
  const sorted = sortBy(writes, (write) => write[by]);
  const greatest: Span[] = [];
  for (const write of sorted) {
    const before = greatest.at(-1) ?? write;
    greatest.push(write[of] > before[of] ? write : before);
  }
  return (isEarly: (write: Span) => boolean): Span | undefined => greatest[countWhile(sorted, isEarly) - 1];
}

/**
 * A crash is most likely to lose the last write before it, and the next write to that register would cover the loss up. So when
 * requests begin to fail, the key that was written last is retired, and the final reads see what has become of it.
 */
import type { Completed } from '../../harness/core/generators/generator.ts';
import { isAnswered } from '../../harness/core/measure/outcomes.ts';
import type { Nanos } from '../../harness/core/model/types.ts';

export interface LastWrite {
  readonly key: string | undefined;
  /** While one node of several is down, failures and writes alternate. Keys must still last long enough to be contended. */
  readonly nextRetirement: Nanos;
}

export const noWrite: LastWrite = { key: undefined, nextRetirement: 0 };

const betweenRetirements: Nanos = 1_000_000_000;

/** @param written a key that the operation writes if it succeeds */
export function followWrites(
  last: LastWrite,
  event: Completed,
  written: string | undefined,
): { readonly last: LastWrite; readonly retired?: string } {
  if (event.completion.type === 'ok') return { last: written === undefined ? last : { ...last, key: written } };
  if (last.key === undefined || isAnswered(event) || event.at < last.nextRetirement) return { last };
  return { last: { key: undefined, nextRetirement: event.at + betweenRetirements }, retired: last.key };
}

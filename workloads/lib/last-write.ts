/**
 * A crash is most likely to lose the last write before it, and the next write to that register would cover the loss up. So when
 * requests begin to fail, the key that was written last is retired, and the final reads see what has become of it.
 * A search overwrites its few keys before it reads them, which would cover up even the loss of all data. So it retires its first key.
 */
import type { Completed } from '../../harness/core/generators/generator.ts';
import { isAnswered } from '../../harness/core/measure/outcomes.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Nanos } from '../../harness/core/model/types.ts';

export interface LastWrite {
  readonly key: string | undefined;
  /** While one node of several is down, failures and writes alternate. Keys must still last long enough to be contended. */
  readonly nextRetirement: Nanos;
  /** Whether the next key that is written is retired at once. */
  readonly keepsNext: boolean;
}

export const keepsWrites = ({ checksLosses = false, keepsFirstWrite = false }: WorkloadPlan): boolean =>
  checksLosses || keepsFirstWrite;

export const noWriteIn = ({ checksLosses, keepsFirstWrite = false }: WorkloadPlan): LastWrite => ({
  key: undefined,
  nextRetirement: checksLosses ? 0 : Number.POSITIVE_INFINITY,
  keepsNext: keepsFirstWrite,
});

const betweenRetirements: Nanos = 1_000_000_000;

/** @param written a key that the operation writes if it succeeds */
export function followWrites(
  last: LastWrite,
  event: Completed,
  written: string | undefined,
): { readonly last: LastWrite; readonly retired?: string } {
  if (event.completion.type === 'ok') {
    if (written === undefined) return { last };
    return last.keepsNext
      ? { last: { ...last, keepsNext: false }, retired: written }
      : { last: { ...last, key: written } };
  }
  if (last.key === undefined || isAnswered(event) || event.at < last.nextRetirement) return { last };
  return { last: { ...last, key: undefined, nextRetirement: event.at + betweenRetirements }, retired: last.key };
}

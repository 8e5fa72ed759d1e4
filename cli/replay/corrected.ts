/**
 * A correction that makes the simulator more like Linux has no switch, so an older run of an unchanged program may now take another
 * course. If that run has failed, one replay that passes must not look like a fix.
 */
import { counted } from '../../harness/core/measure/format.ts';
import type { RunResult } from '../../harness/core/model/finding.ts';
import { isOfOtherRelease } from '../../harness/core/model/release.ts';
import type { History } from '../../harness/core/model/types.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { seedOf } from '../../harness/run/run-config.ts';

const furtherSeeds = 20;

export const precedesCorrections = ({ header }: History): boolean =>
  header.linux !== undefined && isOfOtherRelease(header);

interface Retries {
  /** Plays the stored steps, and stores nothing. */
  play(seed: number): Promise<RunResult>;
  log(text: string): void;
  readonly signal: AbortSignal;
}

/** Resolves to the first of the following seeds on which the stored steps fail. */
export async function findFailingSeed(first: number, { play, log, signal }: Retries): Promise<number | undefined> {
  log(
    `The stored failure did not recur on its own seed. Trying its steps on up to ${counted(furtherSeeds, 'more seed')}.`,
  );
  for (let index = 1; index <= furtherSeeds && !signal.aborted; index++) {
    const seed = seedOf(first, index);
    const { valid, anomalies } = await play(seed);
    log(`  seed ${seedText(seed)}: ${valid === 'invalid' ? anomalies.join(', ') : 'no violation'}`);
    if (valid === 'invalid') return seed;
  }
  return undefined;
}

export const asNotRecurring = <Run extends RunResult>(run: Run): Run => ({
  ...run,
  valid: 'unknown',
  doubts: [
    'the stored failure did not recur in the corrected simulator, although its programs are unchanged: it is rare, or the older simulator caused it. Search again to find out',
    ...run.doubts,
  ],
});

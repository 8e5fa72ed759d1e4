/**
 * A run repeats exactly only in the release that made it. In another one, a replay that passes may only have taken another course,
 * so it must not look like a fix.
 */
import { storedRoundsOf } from '../../harness/core/measure/episodes.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { currentRelease, isOfOtherRelease } from '../../harness/core/model/release.ts';
import type { Scenario } from '../../harness/core/model/target.ts';
import type { History } from '../../harness/core/model/types.ts';
import { seedText } from '../../harness/core/util/random.ts';
import { seedOf } from '../../harness/run/run-config.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';

const furtherSeeds = 20;
/** No further seed is started after this time, because a run on containers takes minutes. */
const furtherMilliseconds = 300_000;

/** Whether the history is of a search that cannot be played again, as those of 0.10.0 and 0.11.0, which stored only a seed. */
export const lacksSteps = (stored: History, { steps }: Scenario): boolean =>
  isOfOtherRelease(stored.header) &&
  steps?.hasEpisodes === true &&
  stored.header.script === undefined &&
  storedRoundsOf(stored) === undefined;

/** The line that a replay prints first. Empty for a history of this release. */
export function describeOtherRelease(stored: History, scenario: Scenario): string {
  if (!isOfOtherRelease(stored.header)) return '';
  const { release } = stored.header;
  const maker = release === undefined ? 'An earlier release of pitchpole' : `pitchpole ${release}`;
  const steps = lacksSteps(stored, scenario) ? ' The history has no stored steps, so new ones are drawn.' : '';
  return `${maker} stored this run, so ${currentRelease} cannot repeat it exactly.${steps}\n`;
}

interface Retries {
  /** Plays the stored steps, and stores nothing. */
  play(seed: number): Promise<RunResult>;
  log(text: string): void;
  readonly signal: AbortSignal;
}

/** Resolves to the first of the following seeds on which the stored steps fail. */
export async function findFailingSeed(first: number, { play, log, signal }: Retries): Promise<number | undefined> {
  log(`The run did not fail on its own seed. Trying its steps on up to ${counted(furtherSeeds, 'more seed')}.`);
  const end = performance.now() + furtherMilliseconds;
  for (let index = 1; index <= furtherSeeds && !signal.aborted && performance.now() < end; index++) {
    const seed = seedOf(first, index);
    const { valid, anomalies } = await play(seed);
    log(`  seed ${seedText(seed)}: ${valid === 'invalid' ? anomalies.join(', ') : 'no violation'}`);
    if (valid === 'invalid') return seed;
  }
  return undefined;
}

export const asNotRepeated = <Run extends RunResult>(run: Run): Run => ({
  ...run,
  valid: 'unknown',
  doubts: [
    'another release stored this run, so a replay without a violation proves nothing about it. Run the test again, or replay it with that release',
    ...run.doubts,
  ],
});

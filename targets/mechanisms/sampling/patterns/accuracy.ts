/**
 * Finds the stream size needed for a 1% sample to be accurate to 1%. Half of the events are errors, which is the hardest rate to
 * estimate. Sampling is independent of the outcome, so only the sampled events are generated, as 32 random bits at a
 * time.
 */

import { percent } from '#harness/core/measure/format';
import { createRandom } from '#harness/core/util/random';
import type { Claim } from '#targets/catalogue/flaws';

const streams = 4000;
/** One in this many events is sampled. */
const oneOf = 100;
const words = 32;
const step = 32 * words * oneOf;
const largest = 1_300_000;

interface Accuracy {
  readonly events: number;
  /** The error that 95% of samples stayed within. */
  readonly within: number;
}

function accuracies(): readonly Accuracy[] {
  const random = createRandom(1);
  const errors = new Float64Array(streams);
  const found: Accuracy[] = [];
  for (let events = step; events <= largest; events += step) {
    for (let stream = 0; stream < streams; stream++) {
      for (let word = 0; word < words; word++)
        errors[stream] = (errors[stream] as number) + popCount(random.int(0, 2 ** 32 - 1));
    }
    const deviations = errors.map((count) => Math.abs((count * oneOf) / events - 0.5)).sort();
    found.push({ events, within: deviations[Math.floor(0.95 * streams)] as number });
  }
  return found;
}

/** The number of set bits in a 32-bit word. */
function popCount(word: number): number {
  let bits = word - ((word >>> 1) & 0x55555555);
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333);
  return Math.imul((bits + (bits >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

let cached: ReturnType<Claim['measure']>;

function measure(): ReturnType<Claim['measure']> {
  const all = accuracies();
  const small = all.find(({ events }) => events >= 100_000);
  const enough = all[all.findLastIndex(({ within }) => within > 0.01) + 1];
  if (small === undefined || enough === undefined) return undefined;
  const measured = `95% of samples were within 1% from ${millions(enough.events)} events, and within ${percent(small.within)} at ${millions(small.events)}; the specification samples a million events per second`;
  return { measured, holds: enough.events <= 1.1e6 };
}

/** Computed once from generated data, independently of any run. */
export const accuracy: Claim = {
  id: 'sampling/accuracy',
  quote: 'A sample of one event in 100 is accurate to within 1%',
  measure: () => (cached ??= measure()),
};

const millions = (events: number): string => `${(events / 1e6).toFixed(1)} million`;

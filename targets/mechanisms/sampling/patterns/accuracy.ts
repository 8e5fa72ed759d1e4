/**
 * How large a stream must be for "±1% at 1% sampling". Half of the events are errors, which is the hardest share to estimate. Which events
 * are kept does not depend on what they are, so only those that are kept are drawn: 32 at a time, one bit each.
 */

import type { Claim } from '../../../../harness/core/model/target.ts';
import { createRandom } from '../../../../harness/core/util/random.ts';

const streams = 4000;
/** Events for each that is kept. */
const oneOf = 100;
const words = 32;
const step = 32 * words * oneOf;
const largest = 1_300_000;

interface Accuracy {
  readonly events: number;
  /** So near to the truth were 95 of 100 samples. */
  readonly within: number;
}

function accuracies(): readonly Accuracy[] {
  const random = createRandom(1);
  const errors = new Float64Array(streams);
  const found: Accuracy[] = [];
  for (let events = step; events <= largest; events += step) {
    for (let stream = 0; stream < streams; stream++) {
      for (let word = 0; word < words; word++)
        errors[stream] = (errors[stream] as number) + ones(random.int(0, 2 ** 32 - 1));
    }
    const off = errors.map((count) => Math.abs((count * oneOf) / events - 0.5)).sort();
    found.push({ events, within: off[Math.floor(0.95 * streams)] as number });
  }
  return found;
}

/** How many bits of a word of 32 are set. */
function ones(word: number): number {
  let bits = word - ((word >>> 1) & 0x55555555);
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333);
  return Math.imul((bits + (bits >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

let known: ReturnType<Claim['measure']>;

function measure(): ReturnType<Claim['measure']> {
  const all = accuracies();
  const small = all.find(({ events }) => events >= 100_000);
  const enough = all[all.findLastIndex(({ within }) => within > 0.01) + 1];
  if (small === undefined || enough === undefined) return undefined;
  const measured = `95 of 100 samples were off by at most 1 % from ${millions(enough.events)} events on, and by up to ${(100 * small.within).toFixed(1)} % where there were ${millions(small.events)}; the document samples a million events a second`;
  return { measured, holds: enough.events <= 1.1e6 };
}

/** The same for all runs: it is drawn, and needs none of them. */
export const accuracy: Claim = {
  id: 'sampling/accuracy',
  quote: 'Accuracy: ±1% at 1% sampling',
  measure: () => (known ??= measure()),
};

const millions = (events: number): string => `${(events / 1e6).toFixed(1)} million`;

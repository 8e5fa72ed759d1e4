/**
 * Checks a claim about a rate with an exact binomial test, such as "at least half of the calls failed before the circuit
 * opened".
 *
 * The result is inconclusive if there is no sample, or if a sample is too small to refute the claim. Three good-looking
 * trials are not a pass.
 */

import { sumBy } from 'es-toolkit';
import { formatCount, percent } from '../../harness/core/measure/format.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { atLeastProbability, atMostProbability } from '../lib/binomial.ts';

export interface Sample {
  /** Describes the sample as the start of a sentence, such as `While d1 was degraded`. */
  readonly what: string;
  /** The number of trials in which the counted event occurred. */
  readonly events: number;
  readonly trials: number;
  readonly at?: Nanos;
  /** Indices of the operations to show if this sample refutes the claim. */
  readonly operations?: readonly number[];
}

export interface RatesOptions {
  /** Name of the checker. */
  readonly name: string;
  /** Name of the anomaly to report if the claim is refuted. */
  readonly anomaly: string;
  /** A plural noun for what is counted, such as `failed or slow calls`. */
  readonly events: string;
  /** A clause that explains why a refuted claim is a problem, such as `although no fault was active`. */
  readonly because: string;
  /** The claim about the true rate, from 0 to 1. */
  readonly claim: { readonly atLeast: number } | { readonly atMost: number };
  /** Probability of a false failure over all samples together (Bonferroni correction). Default: 0.0001. */
  readonly alpha?: number;
  /**
   * A sample is large enough only if it would detect this true rate with 90% probability.
   * Default: it is large enough if any outcome could refute the claim.
   */
  readonly detects?: number;
  /** Also tests all samples combined, with half of `alpha`, to find a small deviation in every sample. Default: false. */
  readonly pooled?: boolean;
  /**
   * Skips the checker, instead of making the run inconclusive, if no sample is large enough. Use it if a correct run may
   * have no sample, for example because no circuit opened. Default: false.
   */
  readonly optional?: boolean;
  /** Extracts the samples from the history. */
  samples(history: History): readonly Sample[];
}

const power = 0.9;

/**
 * @example
 * rates({
 *   name: 'hits',
 *   anomaly: 'low-hit-rate',
 *   events: 'cache hits',
 *   because: 'although the cache was warm',
 *   claim: { atLeast: 0.8 },
 *   samples: countHits,
 * })
 */
export const rates = (options: RatesOptions): Checker => ({
  name: options.name,
  check: (history) => check(options, options.samples(history)),
});

function check(options: RatesOptions, samples: readonly Sample[]): Verdict {
  const { name, anomaly, events, because, claim, alpha = 1e-4 } = options;
  const text = 'atLeast' in claim ? `at least ${percent(claim.atLeast)}` : `at most ${percent(claim.atMost)}`;
  const test = `exact binomial test, α = ${alpha}${samples.length > 1 ? ` over ${samples.length} samples` : ''}`;
  if (samples.length === 0) {
    const reason = `there was no sample of ${events} (expected: ${text})`;
    return options.optional ? abstained(name, reason) : unknown(name, reason);
  }
  const pooled = options.pooled === true && samples.length > 1;
  const level = (pooled ? alpha / 2 : alpha) / samples.length;
  const anomalies: Anomaly[] = [];
  let small = 0;
  for (const sample of samples) {
    const { what, at, operations = [] } = sample;
    const p = pValue(claim, sample.events, sample.trials);
    if (p < level) {
      anomalies.push({
        name: anomaly,
        because: `${what}, ${counted(events, sample)}, ${because}; expected: ${text}.`,
        operations,
        ...defined({ at }),
      });
    } else if (!largeEnough(claim, sample.trials, level, options.detects)) {
      small++;
    }
  }
  const trials = sumBy(samples, (sample) => sample.trials);
  const total = sumBy(samples, (sample) => sample.events);
  if (pooled && anomalies.length === 0 && pValue(claim, total, trials) < alpha / 2) {
    anomalies.push({
      name: anomaly,
      because: `In all ${samples.length} samples together, such as ${samples[0]?.what}, ${counted(events, { events: total, trials })}, ${because}; expected: ${text}.`,
      operations: samples.flatMap(({ operations = [] }) => operations).slice(0, 10),
      ...defined({ at: samples[0]?.at }),
    });
  }
  const only = samples.length === 1 ? samples[0] : undefined;
  const seen = only === undefined ? `in ${samples.length} samples` : only.what;
  const all = `${seen}, ${counted(events, { events: total, trials })}; expected: ${text} (${test})`;
  const details = { samples: samples.length, trials, refuted: anomalies.length, small, alpha };
  if (anomalies.length > 0) return invalid(name, anomalies, `${anomalies[0]?.because} ${all}`, details);
  if (small > 0) {
    const reason = `${small} of ${samples.length} samples are too small to test. ${all}`;
    if (!options.optional) return unknown(name, reason, details);
    if (small === samples.length) return { ...abstained(name, reason), details };
  }
  return valid(name, all, details);
}

/** For example: `successful calls were 3 of 35 (8.6%)`. */
const counted = (what: string, { events, trials }: Pick<Sample, 'events' | 'trials'>): string =>
  `${what} were ${formatCount(events)} of ${formatCount(trials)} (${percent(events / trials)})`;

/** The probability of this count or a more extreme one if the claim holds. */
const pValue = (claim: RatesOptions['claim'], events: number, trials: number): number =>
  'atLeast' in claim
    ? atMostProbability(events, trials, claim.atLeast)
    : atLeastProbability(events, trials, claim.atMost);

function largeEnough(
  claim: RatesOptions['claim'],
  trials: number,
  level: number,
  detects: number | undefined,
): boolean {
  const low = 'atLeast' in claim;
  if (detects === undefined) return pValue(claim, low ? 0 : trials, trials) < level;
  // Find the critical count at which the test rejects the claim, then the probability of reaching it at the rate `detects`.
  if (low) {
    let critical = -1;
    while (critical < trials && pValue(claim, critical + 1, trials) < level) critical++;
    return atMostProbability(critical, trials, detects) >= power;
  }
  let critical = trials + 1;
  while (critical > 0 && pValue(claim, critical - 1, trials) < level) critical--;
  return atLeastProbability(critical, trials, detects) >= power;
}

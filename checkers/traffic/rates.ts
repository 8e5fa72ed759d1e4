/**
 * A claim about a rate, judged by the exact binomial test: "at least half of the calls failed before it opened", "at most
 * one rejection in twenty was slow".
 *
 * It says `unknown` where the sample could not have convicted, or could not have shown the rate that it
 * is there to show. A sample of three that looks fine is no pass, and neither is none at all.
 */

import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { abstained, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { atLeastProbability, atMostProbability } from '../lib/binomial.ts';

export interface Sample {
  /** Of what, such as `c1 d1 opening at 2310 ms`. */
  readonly what: string;
  readonly events: number;
  readonly trials: number;
  readonly at?: Nanos;
  /** The operations to show for it. */
  readonly operations?: readonly number[];
}

export interface RatesOptions {
  readonly name: string;
  /** The anomaly's name where the claim is refuted. */
  readonly anomaly: string;
  /** What is counted, as a plural: `failed or slow calls`. */
  readonly events: string;
  /** Why a refuted claim is wrong, as the end of a sentence. */
  readonly because: string;
  /** The claim about the true rate. */
  readonly claim: { readonly atLeast: number } | { readonly atMost: number };
  /** Probability of a false conviction, over all samples of the history together (Bonferroni). */
  readonly alpha?: number;
  /**
   * The rate that a sample must be able to show, with a probability of 0.9, to count as large enough. Where absent, it must
   * be able to convict at all.
   */
  readonly detects?: number;
  /**
   * The claim holds of each sample, so it must hold of all together: that is tested too, with half of alpha. It finds what
   * shows everywhere a little.
   */
  readonly pooled?: boolean;
  /**
   * Sound runs may have no sample, such as those in which no circuit opened, or none that is large enough: then it leaves the
   * verdict to others.
   */
  readonly optional?: boolean;
  samples(history: History): readonly Sample[];
}

const power = 0.9;

export const rates = (options: RatesOptions): Checker => ({
  name: options.name,
  check: (history) => judge(options, options.samples(history)),
});

function judge(options: RatesOptions, samples: readonly Sample[]): Verdict {
  const { name, anomaly, events, because, claim, alpha = 1e-4 } = options;
  const text = 'atLeast' in claim ? `at least ${percent(claim.atLeast)}` : `at most ${percent(claim.atMost)}`;
  const test = `exact binomial test, α = ${alpha}${samples.length > 1 ? ` over ${samples.length} samples` : ''}`;
  if (samples.length === 0) {
    const why = `not judged: there was no sample of ${events}, which should be ${text}`;
    return options.optional ? abstained(name, why) : unknown(name, why);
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
  const trials = samples.reduce((sum, sample) => sum + sample.trials, 0);
  const total = samples.reduce((sum, sample) => sum + sample.events, 0);
  const together = pValue(claim, total, trials);
  if (pooled && anomalies.length === 0 && together < alpha / 2) {
    anomalies.push({
      name: anomaly,
      because: `In all ${samples.length} samples together, such as ${samples[0]?.what}, ${counted(events, { events: total, trials })}, ${because}; expected: ${text}.`,
      operations: samples.flatMap(({ operations = [] }) => operations).slice(0, 10),
      ...(samples[0]?.at === undefined ? {} : { at: samples[0].at }),
    });
  }
  const only = samples.length === 1 ? samples[0] : undefined;
  const seen = only === undefined ? `in ${samples.length} samples` : only.what;
  const all = `${seen}, ${counted(events, { events: total, trials })}; expected: ${text} (${test})`;
  const details = { samples: samples.length, trials, refuted: anomalies.length, small, alpha };
  if (anomalies.length > 0) return invalid(name, anomalies, `${anomalies[0]?.because} ${all}`, details);
  if (small > 0) {
    const why = `${small} samples are too small to judge. ${all}`;
    if (!options.optional) return unknown(name, why, details);
    if (small === samples.length) return { ...abstained(name, `not judged: ${why}`), details };
  }
  return valid(name, all, details);
}

/** `calls answered in time were 3 of 35 (9%)`. */
const counted = (what: string, { events, trials }: Pick<Sample, 'events' | 'trials'>): string =>
  `${what} were ${events} of ${trials} (${percent(events / trials)})`;

/** How probable it is to see this or worse although the claim holds. */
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
  // The count from which on the test convicts; what remains is how probable such a count is at the rate to be shown.
  if (low) {
    let convicting = -1;
    while (convicting < trials && pValue(claim, convicting + 1, trials) < level) convicting++;
    return atMostProbability(convicting, trials, detects) >= power;
  }
  let convicting = trials + 1;
  while (convicting > 0 && pValue(claim, convicting - 1, trials) < level) convicting--;
  return atLeastProbability(convicting, trials, detects) >= power;
}

const percent = (share: number): string => `${Math.round(share * 1000) / 10} %`;

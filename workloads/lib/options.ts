/** Readers for workload options, and the options that several workloads share. */
import { optionReaders } from '../../harness/core/util/options.ts';

export const { numberOption, stringOption, choiceOption, booleanOption, refuse } = optionReaders('workload');

export interface DistributionOptions {
  /** How keys are chosen. With `zipf` or `hot`, the hottest key is never retired. Default: `uniform`. */
  readonly distribution?: 'uniform' | 'zipf' | 'hot';
  /** The exponent of the `zipf` distribution. Default: 1. */
  readonly exponent?: number;
  /** The share of operations on the hottest key in the `hot` distribution, from 0 to 1. Default: 0.5. */
  readonly hotShare?: number;
}

export interface FinalReadOptions {
  /** How long failed final reads are retried, in ms. Each gets at least 5 attempts. Default: 10,000; 0 in the simulator. */
  readonly convergeWithinMs?: number;
}

export interface ConvergenceOptions {
  /** How long the final reads wait for all nodes to agree, in ms. Default: 10,000. */
  readonly convergeWithinMs?: number;
  /** How long the nodes must keep agreeing before the final reads end early, in ms. Default: 1,000. */
  readonly steadyMs?: number;
}

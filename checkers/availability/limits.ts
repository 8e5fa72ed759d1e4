/** A preset of `slo` that calls the baseline phase `calm`. */

import type { Checker } from '../../harness/core/model/verdict.ts';
import { type Objective, type SloOptions, sloChecker } from './slo.ts';

export interface LimitsOptions extends Omit<SloOptions, 'baseline'> {
  /** Limits before the first fault. Default: none. */
  readonly calm?: Objective;
}

/** @example limits({ calm: { p99Ms: 50 }, faults: { errors: 0.05 } }) */
export const limits = (options: LimitsOptions = {}): Checker => sloChecker('limits', 'calm', options);

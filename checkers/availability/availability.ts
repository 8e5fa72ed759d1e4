/** A preset of `recovery` that calls the time limit `mustRecoverWithinMs`. */

import type { Checker } from '../../harness/core/model/verdict.ts';
import { type RecoveryOptions, recoveryChecker } from './recovery.ts';

export interface AvailabilityOptions extends Pick<RecoveryOptions, 'actions'> {
  /** An operation must succeed within this time after each heal, in ms. Default: no limit. */
  readonly mustRecoverWithinMs?: number;
}

/** @example availability({ mustRecoverWithinMs: '5s' }) */
export const availability = ({ mustRecoverWithinMs, actions }: AvailabilityOptions = {}): Checker =>
  recoveryChecker('availability', mustRecoverWithinMs, actions);

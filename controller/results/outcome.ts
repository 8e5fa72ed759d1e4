/** The exit code of a suite. */

import { concernsOfSuite } from '../../harness/core/test/concerns.ts';
import { decide } from '../../harness/core/test/decide.ts';
import { isFailure } from '../../harness/core/test/outcome.ts';
import { exitCodes } from '../../harness/core/util/errors.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import type { Settings } from '../options/options.ts';

/** True unless the finding is a failure that needs attention. */
export const isAcceptable = ({ outcome, accepted }: Finding): boolean => accepted !== undefined || !isFailure(outcome);

export const exitCodeOfSuite = (suite: SuiteResult, { failOn }: Pick<Settings, 'failOn'>): number =>
  suite.interrupted ? exitCodes.interrupted : decide(concernsOfSuite(suite), failOn).exitCode;

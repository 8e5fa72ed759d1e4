/** The settings for tests of points, such as crash points. */

import type { PointSelection } from '../../harness/core/test/points.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import type { FailurePattern } from '../../targets/catalogue/flaws.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import type { Settings } from './options.ts';

export const pointSelectionOf = ({
  point,
  action,
  points,
  budget,
  list,
  keepGoing,
  allowSuiteFailure,
}: Settings): PointSelection =>
  defined({ named: point, actions: action, most: points, budget, list, keepGoing, allowSuiteFailure });

export const runsSuite = (pattern: FailurePattern): boolean =>
  testsOf(pattern).some(({ explore }) => explore?.runsCommand);

/** What a replay of these patterns needs besides their suite. */
export const suiteFlags = ({ allowSuiteFailure }: Settings, patterns: readonly FailurePattern[]): string[] =>
  allowSuiteFailure && patterns.some(runsSuite) ? ['--allow-suite-failure'] : [];

/** The selection as flags, for the command in the report. */
export const pointFlags = ({ point = [], action = [], points, budget, list, keepGoing }: Settings): string[] => [
  ...point.flatMap((id) => ['--point', shellWord(id)]),
  ...action.flatMap((name) => ['--action', shellWord(name)]),
  ...(points === undefined ? [] : ['--points', String(points)]),
  ...(budget === undefined ? [] : ['--budget', `${budget / 1e9}s`]),
  ...(list ? ['--list'] : []),
  ...(keepGoing ? ['--keep-going'] : []),
];

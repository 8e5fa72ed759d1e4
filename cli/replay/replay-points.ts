/** A test of points has no schedule to repeat. Its replay finds the points again, and tries those that failed, or else all. */

import type { Context } from '../../controller/context.ts';
import type { Project } from '../../controller/lookup.ts';
import { run } from '../../controller/running/run.ts';
import { type Replayed, withPoints } from '../../harness/core/test/points.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { NamedTest } from '../../targets/catalogue/find-test.ts';
import { crashService, isCrashTest } from '../crash/service.ts';
import { checkStored } from '../history-check/older-histories.ts';

export function replayPoints(
  context: Context,
  project: Project,
  named: NamedTest,
  replayed: Replayed,
  given: { readonly config?: string; readonly [name: string]: unknown },
): Promise<number> {
  const { target, pattern, test } = named;
  const { history } = replayed;
  const { header } = history;
  const [name] = Object.keys(given).filter((key) => given[key] !== undefined && !accepted.includes(key));
  if (name !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The option \`${name}\` does not apply to the history of a test of points.`,
      hint: `Remove it, or run \`pitchpole run ${pattern.id}\`.`,
    });
  }
  const verdicts = withPoints(
    test.scenario.checkers.map((checker) => checkStored(checker, history)),
    history,
  );
  const point = [...new Set(verdicts.flatMap(({ anomalies }) => anomalies.flatMap((anomaly) => anomaly.point ?? [])))];
  const { nodes, set } = header.changed ?? {};
  const flags = {
    world: header.world,
    seed: seedText(header.seed),
    nodes,
    set,
    ...(point.length > 0 && { point }),
    ...given,
  };
  const followUp = { ...context, isFollowUp: true, replayed };
  return isCrashTest(named) && header.changed === undefined
    ? crashService(followUp, project, target, flags)
    : run(followUp, [pattern.id], flags, project);
}

const accepted = [
  'config',
  'compose',
  'json',
  'image',
  'build',
  'out',
  'offline',
  'allowAddress',
  'world',
  'allowSuiteFailure',
];

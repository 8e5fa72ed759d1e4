/**
 * Runs a test of points in any world, on the base seed. A violation may leave damage behind, so a run ends at its first one, and
 * the remaining points get a new start. Every shard runs the test, with its own part of the points.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Finding, Overrides, RunResult } from '../../core/model/finding.ts';
import type { Explore, Explorer, PointSelection } from '../../core/test/points.ts';
import { fileLabelOf } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { seedText } from '../../core/util/random.ts';
import { historyName } from '../../histories/store.ts';
import { firstDifferenceOfService } from '../../run/first-difference.ts';
import { type RunConfig, runOnce } from '../../run/run.ts';
import { runConfigOf } from '../../run/run-config.ts';
import type { Job } from '../job.ts';
import { attemptLive } from '../live-run.ts';
import { suspectOf } from '../results/conclude.ts';
import { sumVerified, verifiedOf, violationOf } from '../results/runs.ts';
import type { TestRuns } from '../results/test-result.ts';
import { storedRun } from '../stored-run.ts';
import { runShared } from './shared-run.ts';

export interface PointOptions extends Job {
  readonly selection: PointSelection;
  /** The suite has no other test, so a mistake in this one refuses it. */
  readonly isAlone: boolean;
}

/** A test of points has no load and no fault schedule to override. */
export const overridesOfPoints = ({ nodes, set }: Overrides): Overrides => defined({ nodes, set });

export interface PointRunner {
  readonly explorer: Explorer;
  readonly options: PointOptions;
  readonly runs: RunResult[];
}

export function createPointRunner(explore: Explore, options: PointOptions): PointRunner {
  const { selection, shard, pattern, target, world } = options;
  const isOwn = (id: string): boolean =>
    createHash('sha256').update(id).digest().readUInt32BE() % shard.of === shard.index - 1;
  const finding: Finding = { pattern, target: target.name, world, outcome: 'FAIL', tests: [], milliseconds: 0 };
  const explorer = explore({
    ...selection,
    isOwn,
    known: options.known,
    isNamed: selection.filters?.includes(pattern.id) === true,
    status: options.doing,
    found: ({ name, id = name, because, point }) => options.announce(`found ${id}: ${because}`, { finding, point }),
    recurred: ({ because }) => options.announce(`saw a difference, which is not confirmed yet: ${because}`),
  });
  return { explorer, options, runs: [] };
}

/** Makes the runs that the test still needs. */
export async function tryPoints({ explorer, options, runs }: PointRunner): Promise<TestRuns> {
  const { test, shard, baseSeed: seed, isAlone, known, signal, errors } = options;
  while (runs.length === 0 || explorer.hasNext()) {
    // No two shards use the same number, so their files can be merged.
    const number = runs.length * shard.of + shard.index;
    const start = (): Promise<RunResult> => starting(explorer, options, () => runPoints(explorer, options, number));
    const run = await attemptLive(options, { seed }, start, ({ code }) => isAlone && code !== 'broken');
    if (run === undefined) break;
    options.tick(test, 1);
    runs.push(run);
  }
  const verified = sumVerified(runs.map(verifiedOf));
  return {
    verified,
    sweep: { ...explorer.sweep(), runs },
    interrupted: signal.aborted,
    ...defined({ shown: suspectOf(verified, known) ?? runs[0], error: errors[0] }),
  };
}

/**
 * Makes the first run of these tests on one stack.
 *
 * @param isAlone the suite has no other tests
 */
export async function runTogether(runners: readonly PointRunner[], isAlone: boolean): Promise<void> {
  const { explorer, options } = runners[0] as PointRunner;
  const sharers = runners.map((runner) => ({
    ...runner.options,
    explorer: runner.explorer,
    file: fileOf(runner.options, options.shard.index),
  }));
  // A mistake in the command of a suite belongs to neither test.
  const isRefusal = ({ code }: HarnessError): boolean =>
    isAlone && options.test.explore?.runsCommand === true && code !== 'broken';
  const start = () => starting(explorer, options, () => runShared(sharers, configOf(options), options.store));
  const results = await attemptLive(options, { seed: options.baseSeed }, start, isRefusal);
  for (const [position, result] of results?.entries() ?? []) runners[position]?.runs.push(result);
  for (const { options: other } of runners.slice(1)) other.errors.push(...options.errors);
  if (results !== undefined) for (const { options: own } of runners) own.tick(own.test, 1);
}

async function starting<Result>(
  explorer: Explorer,
  { doing, target }: PointOptions,
  run: () => Promise<Result>,
): Promise<Result> {
  const release = await explorer.reserve?.();
  doing(`starting ${target.name}`, true);
  return run().finally(release);
}

const fileOf = ({ pattern, test, baseSeed }: PointOptions, number: number): string =>
  historyName(pattern, test, `${fileLabelOf(test)}${number === 1 ? '' : `.${seedText(baseSeed)}-${number}`}`);

function configOf(options: PointOptions): RunConfig {
  const { world, baseSeed: seed, registries, createWorld, signal } = options;
  const config = runConfigOf(options, world, overridesOfPoints(options.overrides));
  return { ...config, seed, registries, signal, messages: true, ...defined({ createWorld }) };
}

async function runPoints(explorer: Explorer, options: PointOptions, number: number): Promise<RunResult> {
  const { world, store, signal } = options;
  const [file, config] = [fileOf(options, number), configOf(options)];
  const run = await storedRun(store, file, (output) => runOnce({ ...config, driver: explorer.begin(), ...output }));
  if (world === 'sim' && run.valid === 'invalid' && !signal.aborted) {
    options.doing('repeating the failure', true);
    await checkDeterminism({ ...config, driver: explorer.repeat() }, run);
  }
  return { ...run, verdicts: explorer.end(run), replayFile: join(store.folder, file) };
}

/** A failure is executed twice before a replay command is offered for it. */
async function checkDeterminism(config: RunConfig, first: RunResult): Promise<void> {
  const second = await runOnce(config);
  if (second.interrupted || second.hash === first.hash) return;
  const difference = await firstDifferenceOfService((createWorld) => runOnce({ ...config, createWorld }));
  throw new HarnessError({
    code: 'broken',
    message: `The run is not deterministic; ${difference}. One execution failed: ${violationOf(first)}`,
    hint: 'It cannot be replayed. Remove the cause, or test the service on containers.',
  });
}

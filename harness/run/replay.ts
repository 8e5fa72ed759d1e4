/**
 * Repeats one run of a pattern, from its seed or from its history's header. The simulator produces the same bytes. Docker gets the
 * same configuration and schedule. A run can also be replayed in the other of these two worlds.
 *
 * Messages are recorded by default. They are part of the file but do not affect the run or its hash.
 */

import { createHash } from 'node:crypto';
import type { Scenario } from '../core/model/target.ts';
import type { HistoryHeader, VariantSettings } from '../core/model/types.ts';
import type { TrialProbes } from '../core/model/world.ts';
import { defined } from '../core/util/defined.ts';
import type { NamedTest } from './registry.ts';
import { type FullRunResult, type RunConfig, runOnce } from './run.ts';
import { changesOf, crossWorldScenario, type Overrides, settingsOf, withSwarmDuration } from './run-config.ts';

/** Identifies a run, so that it can be repeated. */
export interface Origin
  extends NamedTest,
    Pick<RunConfig, 'seed' | 'world' | 'sourceWorld' | 'schedule' | 'script' | 'stalls' | 'boundaries'> {
  readonly overrides?: Overrides;
  /** Default: the test's settings. */
  readonly settings?: VariantSettings;
  /** Overrides the scenario's number of nodes. */
  readonly nodes?: number;
  /** The recorded load. Its `recoverWithin` and `failover` override the scenario's. */
  readonly load?: HistoryHeader['load'];
}

export type ReplayOptions = Origin &
  Pick<RunConfig, 'registries' | 'createWorld' | 'messages' | 'sink' | 'rewrite' | 'signal' | 'logs' | 'heartbeat'> &
  TrialProbes;

export interface Replay {
  readonly run: FullRunResult;
  /** SHA-256 of the history's lines. In the simulator, the same seed gives the same digest. */
  readonly digest: string;
}

export async function replay({
  overrides: requested = {},
  nodes,
  sink,
  rewrite,
  ...options
}: ReplayOptions): Promise<Replay> {
  const { sourceWorld = options.world, load, ...config } = options;
  const { target, test, world, settings } = config;
  const overrides = withSwarmDuration(test, sourceWorld, requested);
  const planned = crossWorldScenario(test, sourceWorld, world, overrides);
  const scenario = {
    ...(settings === undefined ? planned : withoutVariedSettings(planned)),
    // The header of a script has neither, but its recovery phase needs the scenario's limit.
    ...(load === undefined || config.script !== undefined
      ? {}
      : { recoverWithin: load.recoverWithin ?? 0, failover: load.failover === true }),
    ...defined({ nodes }),
  };
  let hash = createHash('sha256');
  const replace = (lines: readonly string[]): void => {
    hash = lines.reduce((sum, line) => sum.update(line).update('\n'), createHash('sha256'));
    rewrite?.(lines);
  };
  const run = await runOnce({
    messages: true,
    ...config,
    scenario,
    settings: settings ?? settingsOf(target, test, scenario),
    stopEarly: overrides.stopEarly ?? false,
    ...changesOf(overrides),
    ...(sourceWorld === world ? {} : { sourceWorld }),
    ...(rewrite && { rewrite: replace }),
    sink(line) {
      hash.update(line).update('\n');
      sink?.(line);
    },
  });
  return { run, digest: hash.digest('hex') };
}

/** Stored settings are not drawn again, because a later version might draw different ones. */
const withoutVariedSettings = (scenario: Scenario): Scenario =>
  scenario.varied === undefined ? scenario : { ...scenario, varied: { ...scenario.varied, settings: {} } };

/** Performs one run in any world: from a scenario, target settings and a seed to a history and its verdicts. */

import type { RunResult } from '../core/model/finding.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import type { History, Nanos } from '../core/model/types.ts';
import type { World } from '../core/model/world.ts';
import { maskedRun } from '../core/secrets/masked-run.ts';
import { createSecrets, type Secrets } from '../core/secrets/secrets.ts';
import { defined } from '../core/util/defined.ts';
import { withFreshModules } from './fresh-modules.ts';
import { startHeartbeat } from './heartbeat.ts';
import type { RunConfig, WorldFactory } from './run-config.ts';
import { check } from './stages/check.ts';
import { perform } from './stages/perform.ts';
import { prepare } from './stages/prepare.ts';
import { endsOnlyTrial, stoppedRun } from './stages/stopped.ts';
import { closeWorld, startWorld } from './stages/world.ts';
import { drawVaried } from './varied.ts';

export type { RunConfig, WorldFactory };

/** A run with its history. */
export type FullRunResult = RunResult & { readonly history: History; readonly interrupted: boolean };

/**
 * Runs a target once and checks the history. Secrets are masked in the result.
 *
 * @throws HarnessError for an unknown name or an invalid option. Any other error is a bug.
 */
export async function runOnce(given: RunConfig): Promise<FullRunResult> {
  const config = await withFreshModules(given);
  const drawn = config.script === undefined ? drawVaried(config) : config;
  // Only real programs are given secrets.
  if (!isSystem(config.target) && config.world !== 'process') return execute(drawn);
  const secrets = createSecrets();
  return maskedRun(secrets, config, (sink) => execute({ ...drawn, ...defined({ sink }) }, secrets));
}

async function execute(config: RunConfig, secrets?: Secrets): Promise<FullRunResult> {
  const startedAt = performance.now();
  const prepared = await prepare(config, secrets);
  const stopped = (error: unknown, at: Nanos): FullRunResult => ({
    ...stoppedRun(prepared, error, at),
    milliseconds: performance.now() - startedAt,
    interrupted: false,
  });
  const beat = (): (() => void) | undefined => config.heartbeat && startHeartbeat(prepared.recorder, config.heartbeat);
  // Containers report their own start.
  let endHeartbeat = config.world === 'sim' ? beat() : undefined;
  let world: World;
  try {
    world = await startWorld(prepared);
  } catch (error) {
    endHeartbeat?.();
    if (endsOnlyTrial(error, prepared, false)) return stopped(error, 0);
    throw error;
  }
  endHeartbeat ??= beat();
  try {
    const performed = await perform(prepared, world);
    // Checking can be slow and needs no live system, so the world is closed first.
    const cleanupErrors = await closeWorld(world);
    const result = check(prepared, performed, cleanupErrors);
    const { history, interrupted } = performed;
    return { ...result, milliseconds: performance.now() - startedAt, history, interrupted };
  } catch (error) {
    if (endsOnlyTrial(error, prepared, true)) return stopped(error, world.now());
    throw error;
  } finally {
    endHeartbeat?.();
    await world.close();
  }
}

/** Starts and closes the world of a run. */

import { isSystem } from '../../core/model/target-kinds.ts';
import type { World } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { errorMessage } from '../../core/util/errors.ts';
import { createSimWorld } from '../../worlds/sim/world.ts';
import type { RunConfig, WorldFactory } from '../run-config.ts';
import { skipsIdleTime } from '../steps/idle-time.ts';
import type { PreparedRun } from './prepare.ts';

export async function startWorld({ config, secrets, roles, plan, header, recorder }: PreparedRun): Promise<World> {
  const { target, scenario, settings, seed } = config;
  const createWorld = config.createWorld ?? (await worldFactoryOf(config));
  return createWorld({
    target,
    variant: settings,
    roles,
    seed,
    recorder,
    messages: config.messages ?? false,
    // Over a day, the usual drift would add seconds to a promised time.
    hasHostClocks: skipsIdleTime(scenario, header),
    ...defined({ fork: config.fork, signal: config.signal, logs: config.logs, stalls: header.stalls }),
    ...defined({ rules: scenario.rules, secrets, laterNemeses: scenario.steps?.nemeses }),
    ...defined({
      watchEvents: config.watchEvents,
      workWatch: config.workWatch,
      holdLogs: config.holdLogs,
      callLog: config.callLog,
      codeWatch: config.codeWatch,
      stop: config.stop,
    }),
    ...defined({ checksLosses: plan.checksLosses }),
    // It injects no nemesis, but its stubs must record their requests as under steps.
    ...(config.test?.explore?.tracesStore && { tracesStore: true, laterNemeses: [] }),
  });
}

/** Returns a warning if that fails, because the history is still valid. */
export async function closeWorld(world: World): Promise<readonly string[]> {
  try {
    await world.close();
    return [];
  } catch (error) {
    return [`cleanup failed (${errorMessage(error)}); run \`pitchpole doctor --clean\``];
  }
}

/** The worlds of real programs are imported on demand: they have many dependencies, which most runs do not need. */
async function worldFactoryOf({ world, target, registries: { nemeses } }: RunConfig): Promise<WorldFactory> {
  if (world === 'sim') {
    return !isSystem(target) ? createSimWorld : (await import('../../worlds/sim/services/world.ts')).createServiceWorld;
  }
  const [{ createDockerWorld }, { needsDedicatedDisks }] = await Promise.all([
    import('../../worlds/docker/world.ts'),
    import('../../worlds/docker/faults/capabilities.ts'),
  ]);
  return (options) => createDockerWorld({ ...options, powerCuttable: needsDedicatedDisks(options, nemeses) });
}

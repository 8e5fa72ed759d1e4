/** Builds the header of a run's history, which includes its fault schedule. */

import { validateFaults } from '../core/faults/topology.ts';
import { currentRelease } from '../core/model/release.ts';
import type { Workload, WorkloadPlan } from '../core/model/target.ts';
import { isSystem } from '../core/model/target-kinds.ts';
import type { HistoryHeader, Nanos } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { createRandom } from '../core/util/random.ts';
import { withPublicValues } from '../core/util/secrets.ts';
import { checkersOf, type RunConfig } from './run-config.ts';
import { drawSchedule } from './schedule.ts';
import { threadsOf } from './script.ts';
import { withoutRotation } from './sequence/rotation.ts';

/** @throws HarnessError if a fault names something that the run does not have. No container has started by then. */
export async function prepareHeader(config: RunConfig, workload: Workload, plan: WorkloadPlan): Promise<HistoryHeader> {
  const { target, settings: variant, registries, createWorld } = config;
  const { roles, nodes } = plan;
  const header = headerOf(config, workload, plan);
  const { schedule, load } = header;
  const helpers = Object.keys(target.system?.helpers?.(nodes, variant) ?? {});
  const faults = load?.recoverWithin === undefined ? schedule : schedule.map(withoutRotation);
  validateFaults(faults, registries.nemeses, { roles, helpers, stubRoutes: target.system?.stubs });
  if (header.programs === true) {
    const { provenanceOf } = await import('../worlds/sim/services/world.ts');
    const { variables = {}, secrets = [], unrecorded = [], ...rest } = await provenanceOf({ target, variant, roles });
    const used = withPublicValues({ variables, secrets, unrecorded }, registries.publicVariables ?? [], process.env);
    return { ...header, ...rest, ...used };
  }
  return { ...header, ...(await createWorld?.provenance?.({ target, variant, roles, schedule })) };
}

/** A fault that the end of the load would cut shorter than this has little effect, so a load that can wait lets it go on. */
const overtime: Nanos = 1_000_000_000;

function headerOf(config: RunConfig, workload: Workload, plan: WorkloadPlan): HistoryHeader {
  const { target, pattern, test, scenario, settings, seed, world, sourceWorld, script, stalls = true } = config;
  const facts = target.facts?.(settings);
  // A script fixes the time and the node of each operation.
  const { recoverWithin = 0, failover = false } = script === undefined ? scenario : {};
  const changed = pattern?.isGenerated === true ? { ...config.changed, otherFaults: true } : config.changed;
  const checkers = target.system && checkersOf(config, workload, plan.options);
  const draws = createRandom(seed).split('schedule');
  return {
    pitchpole: 2,
    release: currentRelease,
    target: target.name,
    ...defined({ pattern: pattern?.id, test: test?.name, label: test?.label }),
    world,
    seed,
    variant: settings,
    nodes: plan.nodes,
    concurrency: script === undefined ? scenario.concurrency : threadsOf(script),
    workload: workload.name,
    ...(Object.keys(plan.options).length === 0 ? {} : { workloadOptions: plan.options }),
    ...defined({ model: workload.model, checkers: checkers?.map(({ name }) => name) }),
    schedule:
      config.schedule ?? drawSchedule(scenario.faults, scenario.duration, draws, recoverWithin > 0 ? overtime : 0),
    load: {
      duration: plan.duration,
      rate: plan.rate,
      ...(recoverWithin > 0 ? { recoverWithin } : {}),
      ...(failover ? { failover } : {}),
    },
    ...defined({ script, changed, sourceWorld, facts }),
    ...(world !== 'sim' ? {} : isSystem(target) ? { programs: true } : stalls ? { stalls } : {}),
    ...(script === undefined && plan.needsUniqueValues === false ? { boundaries: true } : {}),
  };
}

/** Measures what the faults of a checked run have cost the clients of a service. */

import { courseOf } from '../../core/costs/course.ts';
import { costsOf } from '../../core/costs/measure.ts';
import { missesIn } from '../../core/costs/misses.ts';
import type { CostView } from '../../core/costs/model.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { withoutInvariantReads } from '../../core/measure/application.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import { onlyReads } from '../../core/model/effects.ts';
import type { RunResult } from '../../core/model/finding.ts';
import type { Workload } from '../../core/model/target.ts';
import type { History, NodeId } from '../../core/model/types.ts';
import type { Verdict } from '../../core/model/verdict.ts';
import type { NodeGroup } from '../../core/search/groups.ts';
import { groupsOf } from '../../core/util/groups.ts';
import type { PreparedRun } from './prepare.ts';

/** Empty for a mechanism, a test of points, a library and a run without faults. */
export function costsIn(
  history: History,
  verdicts: readonly Verdict[],
  { config, workload, checkers, clientNodes }: PreparedRun,
): Pick<RunResult, 'costs' | 'course'> {
  const { target, scenario, driver } = config;
  const view = scenario.costs ?? viewOf(workload, history);
  if (target.system === undefined || driver !== undefined || view === false) return {};
  if (injectedFaults(history).length === 0) return {};
  const groups = target.system.groups ?? groupsBeside(clientNodes, history.header.nodes);
  const misses = missesIn(history, checkers, verdicts, view);
  const costs = costsOf({ history, view, clientNodes, groups, misses });
  return { costs, course: courseOf(history, view) };
}

function viewOf(workload: Workload, history: History): CostView {
  const ofClients = new Set(withoutInvariantReads(history, history.operations));
  return {
    accessOf(operation) {
      if (!ofClients.has(operation)) return undefined;
      return onlyReads(workload, operation) ? 'read' : 'write';
    },
  };
}

/** Without named groups, each service of a Compose file that takes no requests is one. */
function groupsBeside(clientNodes: readonly NodeId[], nodes: readonly NodeId[]): Pick<NodeGroup, 'name' | 'nodes'>[] {
  const [first] = clientNodes;
  const others = nodes.filter((node) => !clientNodes.includes(node));
  if (first === undefined || others.length === 0) return [];
  const services = groupsOf(others, serviceOf).map((same) => ({ name: serviceOf(same[0]), nodes: same }));
  return [{ name: 'serving', nodes: clientNodes }, ...services];
}

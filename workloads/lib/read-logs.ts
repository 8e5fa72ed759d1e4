/** Final reads for targets whose stub dependencies can keep a request log. */
import type { Generator } from '../../harness/core/generators/generator.ts';
import { nothing } from '../../harness/core/generators/generators.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import { askEachNode } from './final-reads.ts';

/** Sends `read-log` to each node of the role, if the target's setting `logsRequests` is on. */
export function readLogs(plan: WorkloadPlan, role: string): Generator {
  if (plan.soFar?.().header.variant.logsRequests !== true) return nothing;
  const stubs = Object.keys(plan.roles).filter((node) => plan.roles[node] === role);
  return askEachNode(plan, { action: 'read-log', input: null }, stubs);
}

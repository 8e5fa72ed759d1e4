/**
 * Repeatedly crashes nodes at random disk operations and restarts them within milliseconds, to catch a half-written
 * vote or a record between its write and its sync.
 *
 * Half of the crash points are just before a sync completes, when any premature acknowledgement has been sent. If no
 * node uses its disk for a while, a random node is crashed instead.
 *
 * - `target`: The nodes that may crash: `all` or a node name. Default: `all`.
 * - `role`: Only crash nodes with this role. Default: any role.
 * - `by`: `power` loses unsynced data, `kill` keeps it. Default: `power`.
 * - `downMs`: Maximum time that a node stays down, in milliseconds. Default: 50.
 * - `everyMs`: Mean time from a restart to arming the next crash point, in milliseconds. Default: 200.
 * - `file`: Only crash at files whose name matches this regular expression. Default: any file.
 * - `during`: `takeover` kills the primary first, so that the crashes fall into the election. Default: `work`.
 */
import {
  type ActiveFault,
  type CrashPoint,
  crashMoments,
  type FaultContext,
} from '../../harness/core/faults/cluster.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { choiceOption, durationOption, patternOption } from '../options.ts';
import { awaitOnHeal, primaryOf, selectNodes, validateTarget } from '../select-nodes.ts';

export const crashLoop = defineNemesis({
  name: 'crash-loop',
  about: 'repeatedly crashes nodes at random disk operations and restarts them within milliseconds',
  needs: ['crash-point'],
  options: ['target', 'role', 'by', 'downMs', 'everyMs', 'file', 'during'],
  validate: validateTarget,
  async inject(context, options) {
    const plan = readPlan(options);
    const obstacle = context.cluster.cannot.get(plan.by);
    if (obstacle !== undefined) {
      context.skip(`cannot ${plan.by} here: ${obstacle}`);
      return undefined;
    }
    const nodes = await selectNodes(context, { target: 'all', ...options });
    if (nodes === undefined) return undefined;
    context.record(
      nodes,
      `${nodes.join(' ')} crash at disk operations and restart within ${formatDuration(plan.down)}`,
    );
    return awaitOnHeal(crashRepeatedly(context, nodes, plan));
  },
});

interface Plan {
  readonly by: 'kill' | 'power';
  readonly down: Nanos;
  readonly every: Nanos;
  readonly takeover: boolean;
  readonly file?: RegExp;
}

const readPlan = (options: JsonObject): Plan => ({
  by: choiceOption(options, 'by', ['power', 'kill'], 'power'),
  down: durationOption(options, 'downMs', 50),
  every: durationOption(options, 'everyMs', 200),
  takeover: choiceOption(options, 'during', ['work', 'takeover'], 'work') === 'takeover',
  ...defined({ file: patternOption(options, 'file') }),
});

/** Each node crashes at one of its next few operations, counted per node. */
const maxOperation = 4;
const pollInterval: Nanos = 5_000_000;

async function crashRepeatedly(context: FaultContext, nodes: readonly NodeId[], plan: Plan): Promise<void> {
  const { cluster, random, over, inflict } = context;
  while (!over()) {
    const primary = plan.takeover ? await primaryOf(cluster) : undefined;
    const killed =
      primary === undefined ? undefined : await inflict(cluster.inject({ kind: plan.by, nodes: [primary] }));
    const dead: ActiveFault[] = [];
    const traps = await Promise.all(nodes.map((node) => cluster.trap([node], drawPoint(context, plan))));
    for (const { sprung } of traps) void sprung.then((active) => dead.push(active));
    const until = cluster.now() + 2 * plan.every;
    while (dead.length === 0 && !over() && cluster.now() < until) await cluster.sleep(pollInterval);
    for (const { disarm } of traps) disarm();
    for (const { sprung, isSprung } of traps) if (isSprung?.()) await sprung;
    // A process writes most during and shortly after startup, so a restart creates new crash points.
    if (dead.length === 0 && !over()) dead.push(await cluster.inject({ kind: plan.by, nodes: [random.pick(nodes)] }));
    await cluster.sleep(random.int(1_000_000, Math.max(1_000_000, plan.down)));
    for (const active of dead) await (await inflict(Promise.resolve(active))).heal();
    await killed?.heal();
    if (!over()) await cluster.sleep(random.int(0, 2 * plan.every));
  }
}

function drawPoint({ random }: FaultContext, { by, file, takeover }: Plan): CrashPoint {
  const common = { by, ...defined({ file }) };
  if (random.chance(takeover ? 0.8 : 0.5)) {
    return { ...common, kinds: ['sync'], operation: takeover ? 1 : random.int(1, 2), moment: 'midway' };
  }
  return { ...common, operation: random.int(1, maxOperation), moment: random.pick(crashMoments) };
}

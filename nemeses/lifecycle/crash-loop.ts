/**
 * Nodes that die in the middle of their work, at whichever operation of their disks it happens to be, and are back within
 * milliseconds, again and again: a vote half written, a record between its write and its sync.
 *
 * Who works on its disk dies; where nobody does for a while, anybody. Which operation and which moment of it is drawn each time, half of
 * the time the last moment before a sync is done: whoever was told too early has been told by then.
 *
 * Options: `role`, `target` (`all`, or the name of a node), `by` (`power`; `kill`), `downMs` (50: they are down for up to so long),
 * `everyMs` (200: from one start to the next trap, on average), `file` (any; a regular expression), `during` (`work`; `takeover`: each time the
 * primary is killed first, so that those die who take its place, such as while they write their votes).
 */
import {
  type ActiveFault,
  type CrashPoint,
  crashMoments,
  type FaultContext,
} from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { aim, endOf, primaryOf } from '../aim.ts';
import { choiceOption, durationOption, patternOption } from '../options.ts';

export const crashLoop = defineNemesis({
  name: 'crash-loop',
  about: 'lets nodes die at any operation of their disks and starts them within milliseconds, again and again',
  needs: ['crash-point'],
  options: ['target', 'role', 'by', 'downMs', 'everyMs', 'file', 'during'],
  async inject(context, options) {
    const plan = readPlan(options);
    const nodes = await aim(context, { target: 'all', ...options });
    if (nodes === undefined) return undefined;
    context.record(
      nodes,
      `${nodes.join(' ')} die at operations of their disks, and are back within ${plan.down / 1e6} ms`,
    );
    return endOf(crashAgainAndAgain(context, nodes, plan));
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

/** Counted for each node by itself: the first operations of a process are the ones that it begins with. */
const mostOperations = 4;
const pollEvery: Nanos = 5_000_000;

async function crashAgainAndAgain(context: FaultContext, nodes: readonly NodeId[], plan: Plan): Promise<void> {
  const { cluster, random, over, inflict } = context;
  while (!over()) {
    const primary = plan.takeover ? await primaryOf(cluster) : undefined;
    const killed =
      primary === undefined ? undefined : await inflict(cluster.inject({ kind: plan.by, nodes: [primary] }));
    const dead: ActiveFault[] = [];
    const traps = await Promise.all(nodes.map((node) => cluster.trap([node], drawPoint(context, plan))));
    for (const { sprung } of traps) void sprung.then((active) => dead.push(active));
    const until = cluster.now() + 2 * plan.every;
    while (dead.length === 0 && !over() && cluster.now() < until) await cluster.sleep(pollEvery);
    for (const { disarm } of traps) disarm();
    // A process does most of its writing when it starts, or soon after.
    if (dead.length === 0 && !over()) dead.push(await cluster.inject({ kind: plan.by, nodes: [random.pick(nodes)] }));
    await cluster.sleep(random.int(1_000_000, Math.max(1_000_000, plan.down)));
    for (const active of dead) await (await inflict(Promise.resolve(active))).heal();
    await killed?.heal();
    if (!over()) await cluster.sleep(random.int(0, 2 * plan.every));
  }
}

function drawPoint({ random }: FaultContext, { by, file, takeover }: Plan): CrashPoint {
  const aimed = { by, ...defined({ file }) };
  if (random.chance(takeover ? 0.8 : 0.5)) {
    return { ...aimed, kinds: ['sync'], operation: takeover ? 1 : random.int(1, 2), moment: 'midway' };
  }
  return { ...aimed, operation: random.int(1, mostOperations), moment: random.pick(crashMoments) };
}

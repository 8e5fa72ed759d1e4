/**
 * Processes that are asked to end, and end in their own time: what an operator or an orchestrator does every day.
 *
 * - `stop`: SIGTERM, and started again at the end. Options: those of `aim`.
 * - `rolling-restart`: one node after the other, each once, the next when the one before has answered again.
 *   Options: `downMs` (200), `role`.
 * - `wipe`: kill -9, and it comes back with an empty disk, as a machine that was replaced. Options: those of `aim`, and
 *   `unbounded` (`yes`: also more than a majority can spare, and the only node of its role, whose data nobody else has).
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { againstNodes, aim, aimOptions, candidates, endOf, expendable } from '../aim.ts';
import { durationOption } from '../options.ts';

export const stop = againstNodes({
  name: 'stop',
  about: 'stops processes as an operator does (SIGTERM) and starts them again at the end',
  kind: 'stop',
  verb: 'stopped',
});

export const wipe = defineNemesis({
  name: 'wipe',
  about: 'kills processes and empties their disks; they rejoin with nothing at the end',
  needs: ['wipe'],
  options: [...aimOptions, 'unbounded'],
  async inject(context, options) {
    const nodes = await aim(context, options);
    const chosen = nodes === undefined ? undefined : await expendable(context, options, nodes);
    if (chosen === undefined) return undefined;
    context.record(chosen, `wiped ${chosen.join(' ')}`);
    await context.inflict(context.cluster.inject({ kind: 'wipe', nodes: chosen }));
    return undefined;
  },
});

export const rollingRestart = defineNemesis({
  name: 'rolling-restart',
  about: 'stops and starts one node after the other, each when the one before answers again',
  needs: ['stop'],
  options: ['downMs', 'role'],
  async inject(context, options) {
    const nodes = candidates(context.cluster, options);
    context.record(nodes, `${nodes.join(' ')} restarted one after the other`);
    return endOf(roll(context, nodes, durationOption(options, 'downMs', 200)));
  },
});

const pollEvery: Nanos = 20_000_000;

async function roll({ cluster, inflict, over }: FaultContext, nodes: readonly NodeId[], down: Nanos): Promise<void> {
  for (const node of nodes) {
    if (over()) return;
    const stopped = await inflict(cluster.inject({ kind: 'stop', nodes: [node] }));
    await cluster.sleep(down);
    await stopped.heal();
    while (!over() && (await cluster.inspect(node)) === undefined) await cluster.sleep(pollEvery);
  }
}

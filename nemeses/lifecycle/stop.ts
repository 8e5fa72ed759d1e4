/** The routine operations of an operator or orchestrator: shutting down, restarting and replacing nodes. */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { durationOption } from '../options.ts';
import {
  awaitOnHeal,
  candidates,
  limitToMinority,
  processNemesis,
  selectionOptions,
  selectNodes,
  skipUnknownRole,
  validateTarget,
} from '../select-nodes.ts';

/**
 * Shuts processes down with SIGTERM, and restarts them when the fault ends.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const stop = processNemesis({
  name: 'stop',
  about: 'shuts processes down gracefully (SIGTERM), then restarts them',
  kind: 'stop',
  verb: 'stopped',
});

/**
 * Kills processes, and restarts them on an empty disk when the fault ends, as if the machine had been replaced.
 *
 * - `unbounded`: `yes` allows wiping more than a minority, or the only node of a role. Default: `no`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export const wipe = defineNemesis({
  name: 'wipe',
  about: 'kills processes, deletes their data, then restarts them',
  needs: ['wipe'],
  options: [...selectionOptions, 'unbounded'],
  validate: validateTarget,
  async inject(context, options) {
    const nodes = await selectNodes(context, options);
    const chosen = nodes === undefined ? undefined : await limitToMinority(context, options, nodes);
    if (chosen === undefined) return undefined;
    context.record(chosen, `wiped ${chosen.join(' ')}`);
    await context.inflict(context.cluster.inject({ kind: 'wipe', nodes: chosen }));
    return undefined;
  },
});

/**
 * Restarts each node once, and waits for it to respond before moving on to the next.
 *
 * - `downMs`: How long each node stays down, in milliseconds. Default: 200.
 * - `role`: Only restart nodes with this role. Default: any role.
 */
export const rollingRestart = defineNemesis({
  name: 'rolling-restart',
  about: 'restarts every node in turn, waiting for each to come back',
  needs: ['stop'],
  options: ['downMs', 'role'],
  async inject(context, options) {
    if (skipUnknownRole(context, options)) return undefined;
    const nodes = candidates(context.cluster, options);
    context.record(nodes, `${nodes.join(' ')} restarted in turn`);
    return awaitOnHeal(roll(context, nodes, durationOption(options, 'downMs', 200)));
  },
});

const pollInterval: Nanos = 20_000_000;

async function roll({ cluster, inflict, over }: FaultContext, nodes: readonly NodeId[], down: Nanos): Promise<void> {
  for (const node of nodes) {
    if (over()) return;
    const stopped = await inflict(cluster.inject({ kind: 'stop', nodes: [node] }));
    await cluster.sleep(down);
    await stopped.heal();
    while (!over() && (await cluster.inspect(node)) === undefined) await cluster.sleep(pollInterval);
  }
}

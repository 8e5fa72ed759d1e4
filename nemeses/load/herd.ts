/**
 * Repeatedly holds back all clients and releases them at the same instant, as happens after a restart, an outage or a
 * shared expiry. The options that select nodes only apply with `after: 'restart'`.
 *
 * - `everyMs`: Time between releases, in milliseconds. Default: 300.
 * - `clients`: Minimum number of clients. More are added if the scenario has fewer. Default: 32.
 * - `withinMs`: The fault took effect if several requests started within this many milliseconds. Default: 50.
 * - `after`: `restart` kills nodes while the clients wait, and releases the clients as they restart. Default: `nothing`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import type { Herd } from '../../harness/core/faults/load.ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { choiceOption, durationOption, numberOption } from '../options.ts';
import { awaitOnHeal, selectionOptions, selectNodes, sleepUnlessOver, validateTarget } from '../select-nodes.ts';

export const thunderingHerd = defineNemesis({
  name: 'thundering-herd',
  about: 'repeatedly makes all clients send a request at the same instant',
  needs: ['herd'],
  options: [...selectionOptions, 'everyMs', 'clients', 'withinMs', 'after'],
  validate: validateTarget,
  async inject(context, options) {
    const { cluster, load, record, inflict, skip } = context;
    const every = durationOption(options, 'everyMs', 300);
    const within = durationOption(options, 'withinMs', 50);
    const restarts = choiceOption(options, 'after', ['nothing', 'restart'], 'nothing') === 'restart';
    const clients = Math.max(load.clients, numberOption(options, 'clients', 32, 2));
    if (restarts && !cluster.can.has('kill')) {
      skip(`cannot kill here: ${cluster.cannot.get('kill')}`);
      return undefined;
    }
    const killed = restarts ? await selectNodes(context, options) : [];
    if (killed === undefined) return undefined;
    const after = restarts ? `, each time after ${killed.join(' ')} restarted` : '';
    record(
      restarts ? killed : cluster.nodes,
      `${clients} clients released together every ${formatDuration(every)}${after}`,
    );
    const herd = await load.gather(clients, within);
    await inflict(Promise.resolve(herd));
    return awaitOnHeal(releaseRepeatedly(context, herd, killed, every));
  },
});

async function releaseRepeatedly(
  context: FaultContext,
  herd: Herd,
  killed: readonly NodeId[],
  every: Nanos,
): Promise<void> {
  const { cluster, inflict, over } = context;
  // The clients are already waiting.
  if (killed.length === 0) await herd.go();
  while (!over()) {
    const down = killed.length === 0 ? undefined : await inflict(cluster.inject({ kind: 'kill', nodes: killed }));
    await sleepUnlessOver(context, every, pollInterval);
    await down?.heal();
    await herd.go();
  }
}

const pollInterval: Nanos = 50_000_000;

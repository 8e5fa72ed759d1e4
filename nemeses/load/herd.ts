/**
 * All clients wait and then go at the same instant, again and again: what a restart, the end of an outage or a common
 * expiry does to those who waited for it.
 *
 * Options: `everyMs` (300), `clients` (32; added where the scenario has fewer), `withinMs` (50: so close together they must
 * have gone at least once), `after` (`nothing`, or `restart`: while they wait nodes are killed, and the herd comes down on
 * them as soon as they are back; then those of `aim` too).
 */
import type { FaultContext } from '../../harness/core/faults/cluster.ts';
import type { Herd } from '../../harness/core/faults/load.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { aim, aimOptions, endOf } from '../aim.ts';
import { choiceOption, durationOption, numberOption } from '../options.ts';

export const thunderingHerd = defineNemesis({
  name: 'thundering-herd',
  about: 'lets all clients wait and then go at the same instant, again and again',
  needs: ['herd'],
  options: [...aimOptions, 'everyMs', 'clients', 'withinMs', 'after'],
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
    const killed = restarts ? await aim(context, options) : [];
    if (killed === undefined) return undefined;
    const after = restarts ? `, each time after ${killed.join(' ')} restarted` : '';
    record(restarts ? killed : cluster.nodes, `${clients} clients go together every ${every / 1e6} ms${after}`);
    const herd = await load.gather(clients, within);
    await inflict(Promise.resolve(herd));
    return endOf(stampede(context, herd, killed, every));
  },
});

async function stampede(context: FaultContext, herd: Herd, killed: readonly NodeId[], every: Nanos): Promise<void> {
  const { cluster, inflict, over } = context;
  // They have come together already.
  if (killed.length === 0) await herd.go();
  while (!over()) {
    const down = killed.length === 0 ? undefined : await inflict(cluster.inject({ kind: 'kill', nodes: killed }));
    await pass(context, every);
    await down?.heal();
    await herd.go();
  }
}

/** In small steps, so that clients are not kept waiting when the fault is over. */
async function pass({ cluster, over }: FaultContext, duration: Nanos): Promise<void> {
  const end = cluster.now() + duration;
  while (!over() && cluster.now() < end) await cluster.sleep(Math.min(pollEvery, end - cluster.now()));
}

const pollEvery: Nanos = 50_000_000;

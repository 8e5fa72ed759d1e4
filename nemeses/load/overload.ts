/**
 * More load than was planned for: the workload's own operations, at a multiple of the scenario's rate, from as many clients
 * more as that takes. An open loop: a target that answers slowly is not spared for it.
 *
 * Its operations are in the history and are checked like all others. Load on keys of its own, which a
 * checker could ignore, would leave the very keys alone on which an overloaded target does its wrong.
 *
 * Options: `factor` (4), `clients` (at most so many in all; as many as it takes when each operation takes a second).
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { numberOption } from '../options.ts';

export const overload = defineNemesis({
  name: 'overload',
  about: 'drives the target at a multiple of the rate, with more clients, however slowly it answers',
  needs: ['overload'],
  options: ['factor', 'clients'],
  async inject({ cluster, load, record, inflict }, options) {
    const factor = numberOption(options, 'factor', 4, 1);
    const clients = numberOption(options, 'clients', Math.max(load.clients, Math.ceil(load.rate * factor)), 1);
    record(cluster.nodes, `${factor} times the rate, by up to ${Math.max(clients, load.clients)} clients`);
    await inflict(load.surge(factor, clients));
    return undefined;
  },
});

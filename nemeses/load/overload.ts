/**
 * Multiplies the workload's rate, adding clients as needed. This is an open loop: slow responses do not reduce the
 * load.
 *
 * The extra operations use the workload's keys and are checked like all others. Load on separate keys would miss the
 * very data that an overloaded target corrupts.
 *
 * - `factor`: Multiplier for the scenario's rate. Default: 4.
 * - `clients`: Maximum total number of clients. Default: enough to sustain the rate if each operation takes 1 s.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { numberOption } from '../options.ts';

export const overload = defineNemesis({
  name: 'overload',
  about: 'multiplies the request rate, regardless of response times',
  needs: ['overload'],
  options: ['factor', 'clients'],
  async inject({ cluster, load, record, inflict }, options) {
    const factor = numberOption(options, 'factor', 4, 1);
    const clients = numberOption(options, 'clients', Math.max(load.clients, Math.ceil(load.rate * factor)), 1);
    record(cluster.nodes, `${factor} times the rate, with up to ${Math.max(clients, load.clients)} clients`);
    await inflict(load.surge(factor, clients));
    return undefined;
  },
});

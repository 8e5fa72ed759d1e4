/**
 * Pauses all clients. This exposes problems that the next request would otherwise repair, such as a lease that is not
 * renewed or a record that a restarted node has forgotten. It has no options.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';

export const lull = defineNemesis({
  name: 'lull',
  about: 'stops all client requests for a while',
  needs: ['herd'],
  options: [],
  async inject({ cluster, load, record, inflict }) {
    record(cluster.nodes, 'no client requests');
    await inflict(load.hush());
    return undefined;
  },
});

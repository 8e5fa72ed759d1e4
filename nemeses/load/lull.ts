/**
 * Clients that ask for nothing for a while. What only the next request would mend, such as a lease that nobody renews or a
 * record that a restarted node has forgotten, stays as it is for that long.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';

export const lull = defineNemesis({
  name: 'lull',
  about: 'lets all clients fall silent',
  needs: ['herd'],
  options: [],
  async inject({ cluster, load, record, inflict }) {
    record(cluster.nodes, 'nobody asks for anything');
    await inflict(load.hush());
    return undefined;
  },
});

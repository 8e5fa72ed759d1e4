/**
 * Pauses all clients. This exposes problems that the next request would otherwise repair, such as a lease that is not
 * renewed or a record that a restarted node has forgotten.
 *
 * - `burst`: Number of requests to send at the same instant when the pause ends, at least 2. Clients are added if the scenario has fewer. Default: no burst.
 *
 * @example
 * { nemesis: 'lull', first: '1s', lasts: '2s', options: { burst: 21 } }
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Nanos } from '../../harness/core/model/types.ts';
import { numberOption } from '../options.ts';

/** A burst took effect if several of its requests started within this time. */
const burstWithin: Nanos = 50_000_000;

export const lull = defineNemesis({
  name: 'lull',
  about: 'stops all client requests for a while',
  needs: ['herd'],
  options: ['burst'],
  async inject({ cluster, load, record, inflict, isLoadOver }, options) {
    const burst = Math.floor(numberOption(options, 'burst', 0, 2));
    if (burst === 0) {
      record(cluster.nodes, 'no client requests');
      await inflict(load.hush());
      return undefined;
    }
    record(cluster.nodes, `no client requests, then ${burst} at once`);
    const herd = await load.gather(burst, burstWithin);
    await inflict(Promise.resolve(herd));
    return async () => {
      if (isLoadOver?.() !== true) await herd.go(burst);
    };
  },
});

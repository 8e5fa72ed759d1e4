/**
 * Restarts nodes on slow links, which stay slow until a node leads again. A new leader is behind until it has heard from a majority,
 * and on fast links that is too short for a read to notice.
 *
 * - `target`: The nodes to restart: `primary` or `all`. Default: `primary`.
 * - `meanMs`: The delay of each packet, in milliseconds. Default: 100.
 * - `patienceMs`: How long to wait for a primary, before and after the restart, in milliseconds. Default: 2,000.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { choiceOption, durationOption } from '../options.ts';
import { findPrimary, recordNotStaged } from '../select-nodes.ts';

export const slowTakeover = defineNemesis({
  name: 'slow-takeover',
  about: 'restarts the primary or all nodes on slow links, and waits for the next primary',
  needs: ['slow', 'kill'],
  options: ['target', 'meanMs', 'patienceMs'],
  async inject(context, options) {
    const { cluster, record, inflict } = context;
    const mean = durationOption(options, 'meanMs', 100);
    const target = choiceOption(options, 'target', ['primary', 'all'], 'primary');
    const primary = await findPrimary(context, options);
    if (primary === undefined) return undefined;
    const nodes = target === 'all' ? cluster.nodes : [primary];
    record(cluster.nodes, `${nodes.join(' ')} restarted on slow links`);
    await inflict(cluster.inject({ kind: 'slow', nodes: cluster.nodes, mean, jitter: 0 }));
    const killed = await inflict(cluster.inject({ kind: 'kill', nodes }));
    return async () => {
      await killed.heal();
      // A restart takes as long as the host needs, so this wait belongs to the heal, which has no planned end.
      const next = await findPrimary({ ...context, over: () => context.isLoadOver?.() ?? true, skip() {} }, options);
      if (next === undefined) await recordNotStaged(context, 'no node led again in time; raise `patienceMs`');
      else await cluster.sleep(10 * mean);
    };
  },
});

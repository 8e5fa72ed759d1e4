/**
 * Repeatedly resets the connections of nodes to their clients and peers. Requests in flight have an unknown outcome.
 *
 * - `everyMs`: Time between resets, in milliseconds. Default: 200.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { formatDuration } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import { durationOption } from '../options.ts';
import { awaitOnHeal, selectionOptions, selectNodes } from '../select-nodes.ts';

export const reset = defineNemesis({
  name: 'reset',
  about: 'repeatedly resets the client and peer connections of nodes',
  needs: ['reset'],
  options: [...selectionOptions, 'everyMs'],
  async inject(context, options) {
    const { cluster } = context;
    const every = durationOption(options, 'everyMs', 200);
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `connections of ${nodes.join(' ')} every ${formatDuration(every)}`);
    const loop = async (): Promise<void> => {
      while (!context.over()) {
        await context.inflict(cluster.inject({ kind: 'reset', nodes }));
        await cluster.sleep(every);
      }
    };
    return awaitOnHeal(loop());
  },
});

/**
 * Holds what other nodes send to a node on the TCP connections that are open now, while new connections work. When the fault ends, the
 * node receives those old messages after newer ones, even if their sender has since closed the connection, crashed or been cut off.
 * It is skipped if the node has no such connection. Simulated mechanisms have none: use `redeliver` for them.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'stall', lasts: '5s', options: { spare: 'primary' } }
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

export const stall = defineNemesis({
  name: 'stall',
  about: 'holds what a node receives on its open connections, so that it arrives after the messages of new ones',
  needs: ['stall'],
  options: selectionOptions,
  validate: validateTarget,
  async inject(context, options) {
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `open connections to ${nodes.join(' ')} stalled`);
    await context.inflict(context.cluster.inject({ kind: 'stall', nodes }));
    return undefined;
  },
});

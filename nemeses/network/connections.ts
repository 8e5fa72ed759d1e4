/**
 * Opens idle connections and holds them, so that otherwise healthy nodes cannot accept clients. The default exceeds the
 * limit of a built-in mechanism (256) and the default limit of many servers.
 *
 * - `connections`: Number of connections per node. Default: 300.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { numberOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

export const connectionExhaustion = defineNemesis({
  name: 'connection-exhaustion',
  about: 'exhausts the connection limit of nodes with idle connections',
  needs: ['connections'],
  options: [...selectionOptions, 'connections'],
  validate: validateTarget,
  async inject(context, options) {
    const count = numberOption(options, 'connections', 300, 1);
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `${count} idle connections to ${nodes.join(' ')}`);
    await context.inflict(context.cluster.inject({ kind: 'connections', nodes, count }));
    return undefined;
  },
});

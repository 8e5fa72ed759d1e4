/**
 * Sends an operator command to nodes, for example to throttle or shed load, and undoes it when the fault ends. A
 * pattern's `Resolution` is applied this way.
 *
 * - `command`: The JSON object to pass to each node's `control` handler. Default: `{}`.
 * - `undo`: The command that reverts it. Default: `{}`.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `all`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'operator', lasts: '2s', options: { command: { throttle: 100 }, undo: { throttle: null } } }
 */
import { defineNemesis } from '../harness/core/model/define.ts';
import type { JsonObject } from '../harness/core/model/types.ts';
import { objectOption } from './options.ts';
import { selectionOptions, selectNodes, validateTarget } from './select-nodes.ts';

export const operator = defineNemesis({
  name: 'operator',
  about: 'sends an operator command to nodes, then undoes it',
  needs: ['control'],
  options: [...selectionOptions, 'command', 'undo'],
  validate: validateTarget,
  async inject(context, options) {
    const command: JsonObject = objectOption(options, 'command');
    const undo: JsonObject = objectOption(options, 'undo');
    const nodes = await selectNodes(context, { target: 'all', ...options });
    if (nodes === undefined) return undefined;
    context.record(nodes, `sent ${JSON.stringify(command)} to ${nodes.join(' ')}`);
    for (const node of nodes) await context.inflict(context.cluster.inject({ kind: 'control', node, command, undo }));
    return undefined;
  },
});

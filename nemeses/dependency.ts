/**
 * Degrades a dependency without killing a process or dropping a packet. The selected nodes receive the command `{
 * failureRate, latencyMs }`, and both values are reset to 0 when the fault ends.
 *
 * - `failureRate`: Fraction of requests that fail, from 0 to 1. Default: 0.
 * - `latencyMs`: Response latency, in milliseconds. Default: 0.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `all`.
 * - `role`: Only pick nodes with this role. Default: `dependency`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'dependency', first: '1s', lasts: '2s', options: { failureRate: 0.5, latencyMs: 200 } }
 */
import { percent } from '../harness/core/measure/format.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import { numberOption } from './options.ts';
import { selectionOptions, selectNodes, validateTarget } from './select-nodes.ts';

const healthy = { failureRate: 0, latencyMs: 0 } as const;

export const dependency = defineNemesis({
  name: 'dependency',
  about: 'makes a dependency fail or respond slowly',
  needs: ['control'],
  options: [...selectionOptions, 'failureRate', 'latencyMs'],
  validate: validateTarget,
  async inject(context, options) {
    const degraded = {
      failureRate: Math.min(1, numberOption(options, 'failureRate', healthy.failureRate)),
      latencyMs: numberOption(options, 'latencyMs', healthy.latencyMs),
    };
    const nodes = await selectNodes(context, { role: 'dependency', target: 'all', ...options });
    if (nodes === undefined) return undefined;
    const how = [
      ...(degraded.failureRate > 0 ? [`${percent(degraded.failureRate)} failures`] : []),
      ...(degraded.latencyMs > 0 ? [`${degraded.latencyMs} ms latency`] : []),
    ];
    context.record(nodes, `${nodes.join(' ')}: ${how.join(', ') || 'healthy'}`);
    for (const node of nodes)
      await context.inflict(context.cluster.inject({ kind: 'control', node, command: degraded, undo: healthy }));
    return undefined;
  },
});

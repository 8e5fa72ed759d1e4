/**
 * Delivers messages a second time, much later, even if the receiver has restarted in between. It exposes duplicate detection
 * that is kept only in memory, and request IDs that a restarted node uses again. Copies that are still waiting when the fault
 * ends are dropped. Only targets with node code support it, in the simulator.
 *
 * - `share`: Fraction of messages to deliver again, from 0 to 1. Default: 0.3.
 * - `withinMs`: Maximum delay of a copy, in milliseconds. Default: 1,000.
 * - `target`: The senders: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node name. Default: `all`.
 * - `count`: Number of nodes to pick if `target` is `random`. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'redeliver', lasts: '80%', options: { share: 0.5, withinMs: 2000 } }
 */
import { formatDuration, percent } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import { accessedOptions, durationOption, shareOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

const read = (options: JsonObject) => ({
  share: shareOption(options, 'share', 0.3),
  within: durationOption(options, 'withinMs', 1000),
});

export const redeliver = defineNemesis({
  name: 'redeliver',
  about: 'delivers some messages again much later, even after the receiver has restarted',
  needs: ['redelivery'],
  options: [...selectionOptions, ...accessedOptions(read)],
  validate(options, topology) {
    read(options);
    validateTarget(options, topology);
  },
  async inject(context, options) {
    const { share, within } = read(options);
    const nodes = await selectNodes(context, { target: 'all', ...options });
    if (nodes === undefined) return undefined;
    context.record(nodes, `${nodes.join(' ')}: ${percent(share)} delivered again within ${formatDuration(within)}`);
    await context.inflict(context.cluster.inject({ kind: 'redelivery', nodes, share, within }));
    return undefined;
  },
});

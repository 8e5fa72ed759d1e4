/**
 * Faults between nodes and the services that they call, such as Maelstrom's `lin-kv`. Partitions do not affect these
 * links.
 *
 * `cut` drops all traffic between the selected nodes and the services. `deaf` delivers their requests but drops the
 * replies. `slow` delays the replies to all nodes, sometimes beyond their timeouts. `loss` drops only some replies to
 * all nodes, so that a program can get past its first request.
 *
 * - `how`: `cut`, `deaf`, `slow`, `loss`, or `any` for a random one. Default: `any`.
 * - `meanMs`: For `slow`, the mean delay, in milliseconds. Default: 1,000.
 * - `jitterMs`: For `slow`, the maximum deviation from the mean, in milliseconds. Default: 900.
 * - `share`: For `loss`, the fraction of replies to drop, from 0 to 1. Default: 0.3.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { formatDuration, percent } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import { choiceOption, durationOption, numberOption } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';

const modes = ['cut', 'deaf', 'slow', 'loss'] as const;

export const services = defineNemesis({
  name: 'services',
  about: 'drops or delays traffic between nodes and the services that they call',
  needs: [],
  options: [...selectionOptions, 'how', 'meanMs', 'jitterMs', 'share'],
  validate: validateTarget,
  async inject(context, options) {
    const { services } = context.cluster;
    if (services === undefined) {
      context.skip('cannot reach services here: they only exist in the process world (`-w process`)');
      return undefined;
    }
    const wanted = choiceOption(options, 'how', [...modes, 'any'], 'any');
    const how = wanted === 'any' ? context.random.pick(modes) : wanted;
    const slow = {
      kind: 'slow',
      mean: durationOption(options, 'meanMs', 1000),
      jitter: durationOption(options, 'jitterMs', 900),
    } as const;
    if (how === 'slow') {
      context.record(
        context.cluster.nodes,
        `replies delayed by ${formatDuration(slow.mean)} ± ${formatDuration(slow.jitter)}`,
      );
      await context.inflict(services.inject({ ...slow, nodes: services.names }));
      return undefined;
    }
    if (how === 'loss') {
      const share = Math.min(1, numberOption(options, 'share', 0.3));
      context.record(context.cluster.nodes, `${percent(share)} of replies lost`);
      await context.inflict(services.inject({ kind: 'loss', share, nodes: services.names }));
      return undefined;
    }
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    const effect = how === 'cut' ? 'cannot reach any service' : 'cannot receive replies from services';
    context.record(nodes, `${nodes.join(' ')} ${effect}`);
    const grudge = new Map(nodes.map((node) => [node, services.names]));
    if (how === 'cut') for (const service of services.names) grudge.set(service, nodes);
    await context.inflict(services.inject({ kind: 'cut', grudge }));
    return undefined;
  },
});

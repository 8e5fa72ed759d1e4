/**
 * Faults between nodes and the services that they ask (Maelstrom's `lin-kv` and the like). A partition of the nodes does not
 * touch these ways, so whoever wants to know what a program does without an answer says so.
 *
 * Options besides those of `aim`, which say whose requests are meant: `how`:
 * - `cut`: nothing gets through in either direction;
 * - `deaf`: requests are carried out, and the answers are lost;
 * - `slow`: answers to everybody are late by `meanMs` (1000) ± `jitterMs` (900), and so at times later than anybody waits;
 * - `loss`: of all answers to everybody `share` (0.3) are lost, so that a program gets as far as its second request;
 * - `any` (the default): one of these.
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { aim, aimOptions } from '../aim.ts';
import { choiceOption, durationOption, numberOption } from '../options.ts';

const ways = ['cut', 'deaf', 'slow', 'loss'] as const;

export const services = defineNemesis({
  name: 'services',
  about: 'keeps nodes from the services that they ask: cut off, answers lost, or late',
  needs: [],
  options: [...aimOptions, 'how', 'meanMs', 'jitterMs', 'share'],
  async inject(context, options) {
    const { services } = context.cluster;
    if (services === undefined) {
      context.skip('cannot reach services here: only programs have them (`-w process`)');
      return undefined;
    }
    const wanted = choiceOption(options, 'how', [...ways, 'any'], 'any');
    const how = wanted === 'any' ? context.random.pick(ways) : wanted;
    const slow = {
      kind: 'slow',
      mean: durationOption(options, 'meanMs', 1000),
      jitter: durationOption(options, 'jitterMs', 900),
    } as const;
    if (how === 'slow') {
      context.record(context.cluster.nodes, `answers of services late by ${slow.mean / 1e6} ± ${slow.jitter / 1e6} ms`);
      await context.inflict(services.inject({ ...slow, nodes: services.names }));
      return undefined;
    }
    if (how === 'loss') {
      const share = Math.min(1, numberOption(options, 'share', 0.3));
      context.record(context.cluster.nodes, `${Math.round(share * 100)} % of the services' answers are lost`);
      await context.inflict(services.inject({ kind: 'loss', share, nodes: services.names }));
      return undefined;
    }
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    const told = how === 'cut' ? 'cannot reach any service' : 'hears no answer of a service';
    context.record(nodes, `${nodes.join(' ')} ${told}`);
    const grudge = new Map(nodes.map((node) => [node, services.names]));
    if (how === 'cut') for (const service of services.names) grudge.set(service, nodes);
    await context.inflict(services.inject({ kind: 'cut', grudge }));
    return undefined;
  },
});

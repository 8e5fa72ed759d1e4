/**
 * Connections that are opened, held and never used: nodes that run well and have no place left for those who want something.
 *
 * Options besides those of `aim`: `connections` (300 to each node; more than a node of ours takes, and as many as most
 * servers take by default).
 */
import { defineNemesis } from '../../harness/core/model/define.ts';
import { aim, aimOptions } from '../aim.ts';
import { numberOption } from '../options.ts';

export const connectionExhaustion = defineNemesis({
  name: 'connection-exhaustion',
  about: 'opens many idle connections to nodes and holds them, which uses up their limit',
  needs: ['connections'],
  options: [...aimOptions, 'connections'],
  async inject(context, options) {
    const count = numberOption(options, 'connections', 300, 1);
    const nodes = await aim(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `${count} idle connections to ${nodes.join(' ')}`);
    await context.inflict(context.cluster.inject({ kind: 'connections', nodes, count }));
    return undefined;
  },
});

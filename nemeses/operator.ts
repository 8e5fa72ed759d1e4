/**
 * An operator gives nodes a command and takes it back at the end: to throttle, to split, to shed load. What the document
 * recommends against a failure is done by this (`Resolution`).
 *
 * Options besides those of `aim` (`target` is `all` where nothing is said): `command`, and `undo`, the command that takes it back.
 */
import { defineNemesis } from '../harness/core/model/define.ts';
import type { JsonObject } from '../harness/core/model/types.ts';
import { aim, aimOptions } from './aim.ts';
import { objectOption } from './options.ts';

export const operator = defineNemesis({
  name: 'operator',
  about: "gives nodes an operator's command, and takes it back",
  needs: ['control'],
  options: [...aimOptions, 'command', 'undo'],
  async inject(context, options) {
    const command: JsonObject = objectOption(options, 'command');
    const undo: JsonObject = objectOption(options, 'undo');
    const nodes = await aim(context, { target: 'all', ...options });
    if (nodes === undefined) return undefined;
    context.record(nodes, `${nodes.join(' ')} are told ${JSON.stringify(command)}`);
    for (const node of nodes) await context.inflict(context.cluster.inject({ kind: 'control', node, command, undo }));
    return undefined;
  },
});

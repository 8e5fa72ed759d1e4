/**
 * The primary is cut off, and while it is, everybody else is killed and started again: the others must forget nothing
 * that they promised it, and it must not believe for long that it still leads.
 *
 * Options: `downMs` (500): how long the others stay down; `patienceMs` (2000): how long to wait for a primary.
 */
import { defineNemesis } from '../../../../harness/core/model/define.ts';
import { findPrimary } from '../../../../nemeses/aim.ts';
import { apart } from '../../../../nemeses/network/grudge.ts';
import { durationOption } from '../../../../nemeses/options.ts';

export const isolateAndRestart = defineNemesis({
  name: 'isolate-and-restart',
  about: 'cuts the primary off, then kills all others and starts them again',
  needs: ['cut', 'kill'],
  options: ['downMs', 'patienceMs'],
  async inject(context, options) {
    const { cluster } = context;
    const down = durationOption(options, 'downMs', 500);
    const primary = await findPrimary(context, options);
    if (primary === undefined) return undefined;
    const others = cluster.nodes.filter((node) => node !== primary);
    context.record(cluster.nodes, `{${primary}} | {${others.join(' ')}}, and the latter restarted`);
    await context.inflict(cluster.inject({ kind: 'cut', grudge: apart([[primary], others]) }));
    const killed = await context.inflict(cluster.inject({ kind: 'kill', nodes: others }));
    await cluster.sleep(down);
    await killed.heal();
    return undefined;
  },
});

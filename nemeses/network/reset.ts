/**
 * Repeatedly resets the connections of nodes to their clients and peers, or only those on one link. Requests in flight
 * have an unknown outcome.
 *
 * - `everyMs`: Time between resets, in milliseconds. Default: 200.
 * - `share`: Resets a connection with this probability whenever it carries a segment of data, instead of every `everyMs`. Only for unmodified programs in the simulator. Default: not set.
 * - `answers`: Loses this share of the answers to clients, instead of resetting every `everyMs`. The request takes effect, and its connection stays silent for up to 400 ms and is then reset. Not for simulated mechanisms. Default: not set.
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import type { ActiveFault, FaultContext, Heal } from '../../harness/core/faults/cluster.ts';
import { packetsOn } from '../../harness/core/faults/traffic.ts';
import { formatCount, formatDuration, percent } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { Evidence, JsonObject, Nanos } from '../../harness/core/model/types.ts';
import { durationOption, refuse, shareOption } from '../options.ts';
import { awaitOnHeal, selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';
import { readBetween, type SelectedLink, selectLink, usesTcp } from './between.ts';

export const reset = defineNemesis({
  name: 'reset',
  about: 'repeatedly resets the client and peer connections of nodes',
  needs: ['reset'],
  options: ['between', ...selectionOptions, 'everyMs', 'share', 'answers'],
  validate(options, topology) {
    readBetween(options, topology);
    validateTarget(options, topology);
    const other = ['everyMs', 'share', 'between'].find((name) => options[name] !== undefined);
    if (options.answers !== undefined && other !== undefined) {
      refuse('answers', options.answers, `Give either \`answers\` or \`${other}\`.`);
    }
    if (options.share !== undefined && options.everyMs !== undefined) {
      refuse('everyMs', options.everyMs, 'Give either `everyMs` or `share`.');
    }
  },
  async inject(context, options) {
    const { cluster } = context;
    if (options.answers !== undefined) return loseAnswers(context, options);
    if (options.share !== undefined) return resetAtSegments(context, options);
    const every = durationOption(options, 'everyMs', 200);
    if (options.between !== undefined) {
      const link = await selectLink(context, 'reset', options);
      return link === undefined ? undefined : resetLink(context, link, every);
    }
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `connections of ${nodes.join(' ')} every ${formatDuration(every)}`);
    const loop = async (): Promise<void> => {
      while (!context.over()) {
        await context.inflict(cluster.inject({ kind: 'reset', nodes }));
        await cluster.sleep(every);
      }
    };
    return awaitOnHeal(loop());
  },
});

async function loseAnswers(context: FaultContext, options: JsonObject): Promise<undefined> {
  const { cluster } = context;
  const share = shareOption(options, 'answers', 0);
  if (!cluster.can.has('lost-answers')) {
    context.skip(`cannot lose answers here: ${cluster.cannot.get('lost-answers')}`);
    return undefined;
  }
  const nodes = await selectNodes(context, options);
  if (nodes === undefined) return undefined;
  context.record(nodes, `${nodes.join(' ')}: ${percent(share)} of the answers to clients lost`);
  await context.inflict(cluster.inject({ kind: 'lost-answers', nodes, share }));
  return undefined;
}

/** A reset at a fixed time rarely falls between a request and its reply. This one always hits data in flight. */
async function resetAtSegments(context: FaultContext, options: JsonObject): Promise<undefined> {
  const { cluster } = context;
  const share = shareOption(options, 'share', 0);
  const effect = `${percent(share)} of the segments reset their connection`;
  if (!cluster.can.has('segment-reset')) {
    context.skip('`share` needs unmodified programs in the simulator');
  } else if (options.between === undefined) {
    const nodes = await selectNodes(context, options);
    if (nodes === undefined) return undefined;
    context.record(nodes, `${nodes.join(' ')}: ${effect}`);
    await context.inflict(cluster.inject({ kind: 'segment-reset', nodes, share }));
  } else {
    const link = await selectLink(context, 'reset', options);
    link?.record(effect);
    await link?.inflict({ kind: 'segment-reset', nodes: link.callees, peers: link.callers, share });
  }
  return undefined;
}

/** All rounds count as one fault, because most single rounds may find no connection. */
async function resetLink(context: FaultContext, link: SelectedLink, every: Nanos): Promise<Heal> {
  const { cluster } = context;
  const { callers, callees } = link;
  const countPackets = async (): Promise<number | undefined> => {
    const links = await cluster.links?.();
    return links && packetsOn(links, (from, to) => link.grudge.get(to)?.includes(from) === true);
  };
  let resets = 0;
  const resetOnce = async (): Promise<ActiveFault> => {
    // Closing the called end gives the caller ECONNRESET, as when a proxy in between restarts.
    const active = await cluster.inject({ kind: 'reset', nodes: callees, peers: callers });
    resets += active.evidence.affected ?? 0;
    return active;
  };
  link.record(`connections reset every ${formatDuration(every)}`);
  const [before, first] = await Promise.all([countPackets(), resetOnce()]);
  const summarize = async (): Promise<Evidence> => {
    const after = await countPackets();
    const packets = before === undefined || after === undefined ? undefined : after - before;
    // Resetting a pooled connection that nothing uses tests nothing.
    const affected = packets === 0 ? 0 : resets;
    if (affected === 0) link.markIdle();
    const what = usesTcp(cluster) ? 'connections were reset' : 'messages in flight were lost';
    const sent = packets === undefined ? '' : `; the system sent ${formatCount(packets)} packets on these links`;
    return {
      took: true,
      affected,
      how: `${affected === 0 ? 'no traffic: ' : ''}${formatCount(resets)} ${what}${sent}`,
    };
  };
  await context.inflict(Promise.resolve({ evidence: first.evidence, heal: summarize }));
  const loop = async (): Promise<void> => {
    for (await cluster.sleep(every); !context.over(); await cluster.sleep(every)) {
      const active = await resetOnce();
      if (!active.evidence.took) await context.inflict(Promise.resolve(active));
    }
  };
  return awaitOnHeal(loop());
}

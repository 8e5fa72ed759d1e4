/**
 * Partitions the network between nodes, or cuts one link. Clients can still reach every node, which is what makes a
 * deposed primary dangerous.
 *
 * - `between`: Aims the fault at one link, such as `['api', 'db']`. Each name is a node, a service, a role or a helper. `'next'` takes each link that carries traffic in turn. Default: no single link.
 * - `side`: Cuts these nodes off from the others, such as `['n1', 'n2']`. Default: `shape` decides.
 * - `neutral`: With `side`, the nodes that keep their links to both sides, such as `['proxy']`. Default: none.
 * - `shape`: `halves`, `isolate-primary`, `isolate-random`, `majorities-ring`, `bridge`, `one-way` or `random`. Default: `halves`.
 * - `companions`: For `isolate-*`, the number of other nodes on the isolated side. Default: 0.
 * - `spare`: For `isolate-random`, `primary` excludes the primary from the pick. Default: `nobody`.
 * - `node`: For `isolate-random`, the node to isolate, or a role or service whose nodes are the candidates. For `one-way`, the affected node. Default: a random node.
 * - `of`: For `one-way`, the affected node: `primary` or `random`. Default: `random`.
 * - `direction`: For `one-way`, `deaf` drops incoming packets and `mute` outgoing ones. With `between`, `requests` drops only the packets from the first name to the second, and `replies` only the others. Default: `either` for `one-way`, `both` with `between`.
 * - `role`: Only partition nodes with this role, or the replicas of this service. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'partition', first: '1s', lasts: '2s', options: { between: ['api', 'db'], direction: 'replies' } }
 */

import type { FaultContext, Grudge } from '../../harness/core/faults/cluster.ts';
import { replicasOf } from '../../harness/core/faults/topology.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import type { FaultShape, JsonObject, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { choiceOption, numberOption, refuse } from '../options.ts';
import { candidates, findPrimary, inOrder, skipUnknownRole, validateNode } from '../select-nodes.ts';
import { readBetween, selectLink, validateLink } from './between.ts';
import { bridge, deaf, halves, majoritiesRing, mute, separate } from './grudge.ts';

const shapes = ['halves', 'isolate-primary', 'isolate-random', 'majorities-ring', 'bridge', 'one-way'] as const;

/** A partition: the affected nodes, its description and the packets to drop. */
interface Cut extends Pick<FaultShape, 'sides'> {
  readonly nodes: readonly NodeId[];
  readonly what: string;
  readonly grudge: Grudge;
}

export const partition = defineNemesis({
  name: 'partition',
  about: 'partitions the network: into halves, around one node, as a ring or bridge, one-way, or on one link',
  needs: ['cut'],
  options: [
    'between',
    'side',
    'neutral',
    'shape',
    'companions',
    'spare',
    'node',
    'of',
    'direction',
    'role',
    'patienceMs',
  ],
  validate(options, topology) {
    const other = Object.keys(options).find((name) => !['side', 'neutral', 'role'].includes(name));
    if (options.side !== undefined && other !== undefined) refuse(other, options[other], 'Remove it, or `side`.');
    for (const side of [options.side ?? []].flat()) choiceOption({ side }, 'side', Object.keys(topology.roles), '');
    if (options.neutral !== undefined && options.side === undefined)
      refuse('neutral', options.neutral, 'Add `side`, or remove it.');
    for (const neutral of [options.neutral ?? []].flat())
      choiceOption({ neutral }, 'neutral', Object.keys(topology.roles), '');
    if (readBetween(options, topology) !== undefined) return;
    if (!Object.values(topology.roles).some((role) => role === options.node)) validateNode(options, 'node', topology);
    if (options.direction === 'requests' || options.direction === 'replies') validateLink(options, topology);
  },
  async inject(context, options) {
    if (options.between !== undefined) {
      const link = await selectLink(context, 'partition', options);
      link?.record('cut');
      await link?.inflict({ kind: 'cut', grudge: link.grudge });
      return undefined;
    }
    const wanted = choiceOption(options, 'shape', [...shapes, 'random'], 'halves');
    if (skipUnknownRole(context, options)) return undefined;
    const nodes = candidates(context.cluster, options);
    if (nodes.length < 2) {
      const hint = context.cluster.helpers?.length ? '; to cut the link to a helper, name it in `between`' : '';
      return skipped(context, `a partition needs at least 2 nodes (found ${nodes.length})${hint}`);
    }
    const shape = wanted === 'random' ? context.random.pick(shapesFor(nodes.length)) : wanted;
    const cut = await (options.side === undefined ? builders[shape] : givenSide)(context, nodes, options);
    if (cut === undefined) return undefined;
    context.record(cut.nodes, cut.what, defined({ sides: cut.sides }));
    await context.inflict(context.cluster.inject({ kind: 'cut', grudge: cut.grudge }));
    return undefined;
  },
});

/** The shapes that are possible with `count` nodes. */
const shapesFor = (count: number): readonly (typeof shapes)[number][] =>
  shapes.filter((shape) => (shape === 'majorities-ring' ? count >= 4 : shape !== 'bridge' || count >= 3));

type CutBuilder = (context: FaultContext, nodes: readonly NodeId[], options: JsonObject) => Promise<Cut | undefined>;

const builders: Readonly<Record<(typeof shapes)[number], CutBuilder>> = {
  halves: async (context, nodes) => split(nodes, halves(nodes, context.random)),
  'isolate-primary': async (context, nodes, options) => {
    const primary = await findPrimary(context, options);
    return primary === undefined ? undefined : isolate(context, primary, nodes, options);
  },
  'isolate-random': async (context, nodes, options) => {
    const replicas = replicasOf(options.node, nodes);
    if (replicas.length > 0) return isolate(context, context.random.pick(replicas), nodes, options);
    const withRole = nodes.filter((node) => context.cluster.roles[node] === options.node);
    if (withRole.length > 0 && !nodes.some((node) => node === options.node)) {
      return isolate(context, context.random.pick(withRole), nodes, options);
    }
    if (options.node !== undefined) return isolate(context, choiceOption(options, 'node', nodes, ''), nodes, options);
    const spared = choiceOption(options, 'spare', ['nobody', 'primary'], 'nobody') === 'primary';
    const primary = spared ? await findPrimary(context, options) : undefined;
    if (spared && primary === undefined) return undefined;
    return isolate(context, context.random.pick(nodes.filter((node) => node !== primary)), nodes, options);
  },
  'majorities-ring': async (context, nodes) => {
    const grudge = majoritiesRing(nodes, context.random);
    if (grudge === undefined)
      return skipped(context, `a majorities ring needs at least 4 nodes (found ${nodes.length})`);
    const what = nodes.map((node) => `${node} sees ${visibleFrom(nodes, grudge, node)}`).join(', ');
    return { nodes, what, grudge };
  },
  bridge: async (context, nodes) => {
    const drawn = bridge(nodes, context.random);
    if (drawn === undefined) return skipped(context, `a bridge needs at least 3 nodes (found ${nodes.length})`);
    const { grudge, middle, groups } = drawn;
    return { nodes, what: `${braced(nodes, groups[0])} — ${middle} — ${braced(nodes, groups[1])}`, grudge };
  },
  'one-way': async (context, nodes, options) => {
    const of = choiceOption(options, 'of', ['random', 'primary'], 'random');
    const direction = choiceOption(options, 'direction', ['either', 'deaf', 'mute'], 'either');
    const named = nodes.find((node) => node === options.node);
    const node = named ?? (of === 'primary' ? await findPrimary(context, options) : context.random.pick(nodes));
    if (node === undefined) return undefined;
    const isDeaf = direction === 'deaf' || (direction === 'either' && context.random.chance(0.5));
    return {
      nodes: [node],
      what: isDeaf ? `${node} cannot receive` : `${node} cannot send`,
      grudge: isDeaf ? deaf(node, nodes) : mute(node, nodes),
    };
  },
};

const givenSide: CutBuilder = async (context, nodes, options) => {
  const side = nodes.filter((node) => [options.side].flat().includes(node));
  const rest = nodes.filter((node) => !side.includes(node) && ![options.neutral].flat().includes(node));
  if (side.length === 0 || rest.length === 0) return skipped(context, '`side` must leave nodes on both sides');
  return { ...split(nodes, [side, rest]), nodes: side };
};

function skipped(context: FaultContext, reason: string): undefined {
  context.skip(reason);
  return undefined;
}

function isolate(context: FaultContext, node: NodeId, nodes: readonly NodeId[], options: JsonObject): Cut {
  const others = context.random.shuffle(nodes.filter((other) => other !== node));
  const companions = others.slice(0, numberOption(options, 'companions', 0));
  const side = [node, ...companions];
  return { ...split(nodes, [side, others.slice(companions.length)]), nodes: inOrder(nodes, side) };
}

const split = (nodes: readonly NodeId[], groups: readonly (readonly NodeId[])[]): Cut => ({
  nodes,
  what: groups.map((group) => braced(nodes, group)).join(' | '),
  sides: groups.map((group) => inOrder(nodes, group)),
  grudge: separate(groups),
});

const braced = (nodes: readonly NodeId[], group: readonly NodeId[]): string => `{${inOrder(nodes, group).join(' ')}}`;

const visibleFrom = (nodes: readonly NodeId[], grudge: Grudge, node: NodeId): string =>
  nodes.filter((other) => other !== node && !(grudge.get(node) ?? []).includes(other)).join(' ');

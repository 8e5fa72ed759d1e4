/**
 * Whom to hit: the primary, anybody, a minority, everybody … Shared by all nemeses that hit whole nodes.
 *
 * Who is primary is asked of the nodes themselves, at that moment, and asked again for a
 * while when nobody says so; a cluster without a primary is skipped, not hit blindly.
 */
import type { Cluster, DefinedNemesis, FaultContext, Heal } from '../harness/core/faults/cluster.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { JsonObject, Nanos, NodeId } from '../harness/core/model/types.ts';
import { choiceOption, durationOption, numberOption, stringOption } from './options.ts';

/** The names of all options that are read here. */
export const aimOptions = ['target', 'count', 'spare', 'role', 'patienceMs'] as const;

const targets = ['random', 'primary', 'others', 'minority', 'majority', 'all'] as const;

/**
 * Reads the options that all of these nemeses share, and chooses.
 *
 * - `target`: `random` (the default; `count` nodes, 1), `primary`, `others` (all but the primary), `minority`, `majority`, `all`,
 *   the name of a node, or the name of a service with replicas (`api` chooses `count` of `api-1`, `api-2` and so on).
 * - `spare`: `primary` leaves the primary out of a random choice.
 * - `role`: only nodes of this role.
 * - `patienceMs` (2000): how long to wait for a primary.
 *
 * Undefined, and the fault skipped, where there is nobody to aim at.
 */
export async function aim(context: FaultContext, options: JsonObject): Promise<readonly NodeId[] | undefined> {
  const { random } = context;
  const named = context.cluster.nodes.find((node) => node === options.target);
  if (named !== undefined) return [named];
  const replicas = context.cluster.nodes.filter((node) => /^(.*)-\d+$/.exec(node)?.[1] === (options.target ?? null));
  if (replicas.length > 0 && !targets.some((name) => name === options.target)) {
    return inOrder(replicas, random.shuffle(replicas).slice(0, numberOption(options, 'count', 1, 1)));
  }
  const target = choiceOption(options, 'target', targets, 'random');
  const spare = choiceOption(options, 'spare', ['nobody', 'primary'], 'nobody');
  const members = membersOf(context.cluster);
  const nodes = candidates(context.cluster, options).filter((node) => members.includes(node));
  if (nodes.length === 0) {
    context.skip(`no node has the role ${JSON.stringify(options.role)}`);
    return undefined;
  }
  if (target === 'all') return nodes;
  const known = target === 'primary' || target === 'others' || spare === 'primary';
  const primary = known ? await findPrimary(context, options) : undefined;
  if (known && primary === undefined) return undefined;
  if (target === 'primary') return [primary as NodeId];
  const rest = nodes.filter((node) => node !== primary);
  if (target === 'others') return rest;
  const count = {
    random: numberOption(options, 'count', 1, 1),
    minority: Math.floor((nodes.length - 1) / 2),
    majority: Math.floor(nodes.length / 2) + 1,
  }[target];
  const chosen = inOrder(nodes, random.shuffle(rest).slice(0, count));
  if (chosen.length > 0) return chosen;
  context.skip(`${nodes.length} nodes have no ${target}`);
  return undefined;
}

/** Those that lost their data in this run, and were not seen to have it again. */
const bereft = new WeakMap<Cluster, Set<NodeId>>();

/** How long to wait for those that lost their data before, and how often to look. */
const patience: Nanos = 2_000_000_000;

/**
 * For faults that take data: no more nodes than a majority can spare, counting those that are silent or have not caught up since
 * their data was taken, and only such as have peers, since nobody else has what the only node of its role keeps. All of them where
 * the option `unbounded` says `yes`. Skips the fault where none can be spared.
 */
export async function expendable(
  { cluster, skip, over }: FaultContext,
  options: JsonObject,
  nodes: readonly NodeId[],
): Promise<readonly NodeId[] | undefined> {
  if (choiceOption(options, 'unbounded', ['no', 'yes'], 'no') === 'yes') return nodes;
  const { roles } = cluster;
  const members = membersOf(cluster);
  const lost = bereft.get(cluster) ?? new Set();
  bereft.set(cluster, lost);
  const deadline = cluster.now() + patience;
  let most = 0;
  for (;;) {
    for (const node of [...lost]) if (await cluster.hasCaughtUp?.(node)) lost.delete(node);
    const others = members.filter((node) => !nodes.includes(node));
    const seen = await Promise.all(others.map((node) => cluster.inspect(node)));
    const missing = others.filter((node, index) => seen[index] === undefined || lost.has(node)).length;
    most = Math.floor((members.length - 1) / 2) - missing;
    const mayChange = [...lost].some((node) => !nodes.includes(node)) && cluster.hasCaughtUp !== undefined;
    if (most > 0 || !mayChange || over() || cluster.now() >= deadline) break;
    await cluster.sleep(pollEvery);
  }
  const hasPeers = (node: NodeId): boolean =>
    cluster.nodes.some((other) => other !== node && roles[other] === roles[node]);
  // Of those that are aimed at, whoever has lost its data already is taken first.
  const inTurn = [...nodes].sort((a, b) => Number(lost.has(b)) - Number(lost.has(a)));
  const chosen = inOrder(nodes, inTurn.filter(hasPeers).slice(0, Math.max(0, most)));
  for (const node of chosen) lost.add(node);
  if (chosen.length > 0) return chosen;
  skip(`too few have a copy of what ${nodes.join(' ')} keeps; say \`unbounded: 'yes'\` to hit all the same`);
  return undefined;
}

/** Who belongs to the cluster now: of those a majority is reckoned, not of spares and of whoever has left. */
export const membersOf = ({ administration, nodes }: Cluster): readonly NodeId[] => administration?.members() ?? nodes;

/** All nodes, or those of the option `role`. */
export function candidates(cluster: Cluster, options: JsonObject): readonly NodeId[] {
  const role = stringOption(options, 'role', undefined);
  return role === undefined ? cluster.nodes : cluster.nodes.filter((node) => cluster.roles[node] === role);
}

/**
 * The node that believes itself primary; of several the one of the highest term. Where nodes do not say that, the one that
 * the traffic shows. Skips the fault where there is none.
 */
export async function findPrimary(context: FaultContext, options: JsonObject): Promise<NodeId | undefined> {
  const { cluster } = context;
  const patience = cluster.now() + durationOption(options, 'patienceMs', 2000);
  for (;;) {
    const found = await primaryOf(cluster);
    if (found !== undefined) return found;
    if (context.over() || cluster.now() >= patience) break;
    await cluster.sleep(pollEvery);
  }
  context.skip('no node said that it leads');
  return undefined;
}

const pollEvery: Nanos = 50_000_000;

/** @param since where only the traffic shows it: from when on that counts; by default the last second */
export async function primaryOf(cluster: Cluster, since?: Nanos): Promise<NodeId | undefined> {
  if (cluster.hub !== undefined) return cluster.hub(since);
  const said = await Promise.all(cluster.nodes.map((node) => cluster.inspect(node)));
  let primary: NodeId | undefined;
  let highest = Number.NEGATIVE_INFINITY;
  said.forEach((inspection, index) => {
    if (inspection?.leads === undefined || inspection.leads.term <= highest) return;
    highest = inspection.leads.term;
    primary = cluster.nodes[index];
  });
  return primary;
}

/** The chosen in the cluster's order: a set is written in one way only. */
export const inOrder = (nodes: readonly NodeId[], chosen: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => chosen.includes(node));

/** A nemesis that does one thing to whole nodes, and takes it back at the end. */
export function againstNodes(fault: {
  readonly name: string;
  readonly about: string;
  readonly kind: 'kill' | 'stop' | 'pause' | 'power';
  readonly verb: string;
}): DefinedNemesis {
  return defineNemesis({
    name: fault.name,
    about: fault.about,
    needs: [fault.kind],
    options: aimOptions,
    async inject(context, options) {
      const nodes = await aim(context, options);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${fault.verb} ${nodes.join(' ')}`);
      await context.inflict(context.cluster.inject({ kind: fault.kind, nodes }));
      return undefined;
    },
  });
}

/** The heal of a loop in the background: waits for its end. Its failure is told then, not as an unhandled rejection before. */
export function endOf(loop: Promise<void>): Heal {
  loop.catch(() => undefined);
  return () => loop;
}

/**
 * Selects the nodes that a nemesis affects: the primary, random nodes, a minority and so on.
 *
 * The primary is found by asking the nodes at injection time. If none claims to be the primary within the timeout, the
 * fault is skipped.
 */
import type { Cluster, FaultContext, Heal, Nemesis, Topology } from '../harness/core/faults/cluster.ts';
import { replicasOf, withServices } from '../harness/core/faults/topology.ts';
import { defineNemesis } from '../harness/core/model/define.ts';
import type { JsonObject, Nanos, NodeId } from '../harness/core/model/types.ts';
import { choiceOption, durationOption, numberOption, refuse, stringOption } from './options.ts';

/** The names of the options that `selectNodes` reads. */
export const selectionOptions = ['target', 'count', 'spare', 'role', 'patienceMs'] as const;

const targets = ['random', 'primary', 'others', 'minority', 'majority', 'all'] as const;

/** @throws HarnessError if the option is set, but not to one of the keywords, a node or a service */
export function validateNode(
  options: JsonObject,
  option: string,
  { roles, helpers = [] }: Topology,
  keywords: readonly string[] = [],
): void {
  const value = options[option];
  const choices = [...keywords, ...withServices(Object.keys(roles))];
  if (value === undefined || choices.some((choice) => choice === value)) return;
  const isHelper = withServices(helpers).some((name) => name === value);
  const helper = isHelper ? 'It is a helper: list it in `nodes`, or break a link to it with `between`. ' : '';
  refuse(option, value, `${helper}Give one of ${choices.join(', ')}.`);
}

/** The `validate` of a nemesis that uses `selectNodes`. */
export const validateTarget = (options: JsonObject, topology: Topology): void =>
  validateNode(options, 'target', topology, targets);

/**
 * Selects nodes according to the options below. If no node qualifies, skips the fault and returns `undefined`. `others`
 * means all nodes except the primary. A service name such as `api` picks from `api-1`, `api-2` and so on.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
export async function selectNodes(context: FaultContext, options: JsonObject): Promise<readonly NodeId[] | undefined> {
  const { random } = context;
  validateTarget(options, context.cluster);
  const named = context.cluster.nodes.find((node) => node === options.target);
  if (named !== undefined) return [named];
  const replicas = replicasOf(options.target, context.cluster.nodes);
  if (replicas.length > 0 && !targets.some((name) => name === options.target)) {
    return inOrder(replicas, random.shuffle(replicas).slice(0, numberOption(options, 'count', 1, 1)));
  }
  const target = choiceOption(options, 'target', targets, 'random');
  const spare = choiceOption(options, 'spare', ['nobody', 'primary'], 'nobody');
  const members = membersOf(context.cluster);
  const nodes = candidates(context.cluster, options).filter((node) => members.includes(node));
  if (nodes.length === 0) {
    context.skip(`no node has the role ${JSON.stringify(options.role)}`, 'role');
    return undefined;
  }
  if (target === 'all') return nodes;
  const needsPrimary = target === 'primary' || target === 'others' || spare === 'primary';
  const primary = needsPrimary ? await findPrimary(context, options) : undefined;
  if (needsPrimary && primary === undefined) return undefined;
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
  context.skip(`cannot pick \`${target}\` from a cluster of ${nodes.length}`);
  return undefined;
}

/** The nodes that lost their data in this run and have not been seen to recover it. */
const nodesWithoutData = new WeakMap<Cluster, Set<NodeId>>();

/** How long to wait for nodes to recover from an earlier data loss. */
const recoveryTimeout: Nanos = 2_000_000_000;

/**
 * Narrows `nodes` to those that can lose their data without destroying a majority of the copies. Nodes that are
 * unresponsive or still recovering count as lost, and the only node of a role never qualifies. Skips the fault if no
 * node qualifies. With `unbounded: 'yes'`, returns `nodes` unchanged.
 */
export async function limitToMinority(
  { cluster, skip, over }: FaultContext,
  options: JsonObject,
  nodes: readonly NodeId[],
): Promise<readonly NodeId[] | undefined> {
  if (choiceOption(options, 'unbounded', ['no', 'yes'], 'no') === 'yes') return nodes;
  const { roles } = cluster;
  const members = membersOf(cluster);
  const lost = nodesWithoutData.get(cluster) ?? new Set();
  nodesWithoutData.set(cluster, lost);
  const deadline = cluster.now() + recoveryTimeout;
  let budget = 0;
  for (;;) {
    for (const node of [...lost]) if (await cluster.hasCaughtUp?.(node)) lost.delete(node);
    const others = members.filter((node) => !nodes.includes(node));
    const inspections = await Promise.all(others.map((node) => cluster.inspect(node)));
    const missing = others.filter((node, index) => inspections[index] === undefined || lost.has(node)).length;
    budget = Math.floor((members.length - 1) / 2) - missing;
    const mayRecover = [...lost].some((node) => !nodes.includes(node)) && cluster.hasCaughtUp !== undefined;
    if (budget > 0 || !mayRecover || over() || cluster.now() >= deadline) break;
    await cluster.sleep(pollInterval);
  }
  const hasPeers = (node: NodeId): boolean =>
    cluster.nodes.some((other) => other !== node && roles[other] === roles[node]);
  // Prefer nodes that have already lost their data.
  const byPriority = [...nodes].sort((a, b) => Number(lost.has(b)) - Number(lost.has(a)));
  const chosen = inOrder(nodes, byPriority.filter(hasPeers).slice(0, Math.max(0, budget)));
  for (const node of chosen) lost.add(node);
  if (chosen.length > 0) return chosen;
  skip(`too few other nodes have the data of ${nodes.join(' ')}; set \`unbounded: 'yes'\` to inject the fault anyway`);
  return undefined;
}

/** The current members, excluding spares and nodes that have left. Majorities are based on these. */
export const membersOf = ({ administration, nodes }: Cluster): readonly NodeId[] => administration?.members() ?? nodes;

/** All nodes, filtered by the `role` option, which may also name a service with replicas. */
export function candidates(cluster: Cluster, options: JsonObject): readonly NodeId[] {
  const role = stringOption(options, 'role', undefined);
  if (role === undefined) return cluster.nodes;
  const withRole = cluster.nodes.filter((node) => cluster.roles[node] === role);
  return withRole.length > 0 ? withRole : replicasOf(role, cluster.nodes);
}

/** Skips the fault if the `role` option matches no node. */
export function skipUnknownRole({ cluster, skip }: FaultContext, options: JsonObject): boolean {
  if (candidates(cluster, options).length > 0) return false;
  skip(`no node has the role ${JSON.stringify(options.role)}`, 'role');
  return true;
}

/** Waits for a primary (see `primaryOf`). Skips the fault if there is none within `patienceMs`. */
export async function findPrimary(context: FaultContext, options: JsonObject): Promise<NodeId | undefined> {
  const { cluster } = context;
  const deadline = cluster.now() + durationOption(options, 'patienceMs', 2000);
  for (;;) {
    const found = await primaryOf(cluster);
    if (found !== undefined) return found;
    if (context.over() || cluster.now() >= deadline) break;
    await cluster.sleep(pollInterval);
  }
  context.skip('no leader found', 'leader');
  return undefined;
}

const pollInterval: Nanos = 50_000_000;

/**
 * The node that claims leadership with the highest term. If nodes do not report leadership, it is inferred from
 * traffic.
 *
 * @param since Only consider traffic from this time on. Default: the last second.
 * @param except A former leader, which may not know that it has been replaced.
 */
export async function primaryOf(cluster: Cluster, since?: Nanos, except?: NodeId): Promise<NodeId | undefined> {
  if (cluster.hub !== undefined) return cluster.hub(since, except);
  const inspections = await Promise.all(cluster.nodes.map((node) => cluster.inspect(node)));
  let primary: NodeId | undefined;
  let highest = Number.NEGATIVE_INFINITY;
  inspections.forEach((inspection, index) => {
    if (inspection?.leads === undefined || inspection.leads.term <= highest || cluster.nodes[index] === except) return;
    highest = inspection.leads.term;
    primary = cluster.nodes[index];
  });
  return primary;
}

/** Returns `chosen` in cluster order, so that a set of nodes is always printed the same way. */
export const inOrder = (nodes: readonly NodeId[], chosen: readonly NodeId[]): NodeId[] =>
  nodes.filter((node) => chosen.includes(node));

/** Defines a nemesis that injects one process fault into the selected nodes. */
export function processNemesis(fault: {
  readonly name: string;
  readonly about: string;
  readonly kind: 'kill' | 'stop' | 'pause';
  readonly verb: string;
}): Nemesis {
  return defineNemesis({
    name: fault.name,
    about: fault.about,
    needs: [fault.kind],
    options: selectionOptions,
    validate: validateTarget,
    async inject(context, options) {
      const nodes = await selectNodes(context, options);
      if (nodes === undefined) return undefined;
      context.record(nodes, `${fault.verb} ${nodes.join(' ')}`);
      await context.inflict(context.cluster.inject({ kind: fault.kind, nodes }));
      return undefined;
    },
  });
}

/** A `Heal` that waits for a background loop. If the loop fails, healing rejects, instead of an unhandled rejection. */
export function awaitOnHeal(loop: Promise<void>): Heal {
  loop.catch(() => undefined);
  return () => loop;
}

/** Records that a fault with several steps never got to its last. With `checkCoverage`, a run is inconclusive if none did. */
export async function recordNotStaged({ inflict }: FaultContext, reason: string): Promise<void> {
  const evidence = { took: false, nothingToDo: true, isUnstaged: true, how: `not staged: ${reason}` } as const;
  await inflict(Promise.resolve({ evidence, heal: async () => ({ took: true, how: 'nothing to undo' }) }));
}

/** Sleeps in steps of at most `step`, and returns early if the fault ends. */
export async function sleepUnlessOver({ cluster, over }: FaultContext, duration: Nanos, step: Nanos): Promise<void> {
  const end = cluster.now() + duration;
  while (!over() && cluster.now() < end) await cluster.sleep(Math.min(step, end - cluster.now()));
}

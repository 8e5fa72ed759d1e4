/** Gives each node the rules and the queue daemon that the active network leases add up to. */

import type { Nanos, NodeId } from '#harness/core/model/types';
import type { AgentContext, RunningNode } from '../context.ts';
import { isGone, stateOf, unlessGone } from '../processes.ts';
import { type Counters, createCounters } from './counters.ts';
import { hookChains, hookDuplication, type PeerRules, rulesFor } from './firewall.ts';
import { hideOwnName, lookupRuleOf } from './lookups.ts';
import { type QueueDaemon, type QueuePolicy, startQueue } from './queue.ts';
import { inNamespace } from './shells.ts';
import type { Stalls } from './stalls.ts';
import { type TrafficTotals, undelayed } from './traffic-totals.ts';

export interface NodeRules {
  adopt(): Promise<void>;
  /** Starts counting packets. Call it once the helpers are known. */
  watch(): Promise<void>;
  links: Counters['read'];
  /** Brings the nodes up to date. Returns the number of held packets that this released. */
  apply(touched: readonly NodeId[]): Promise<number>;
  hasRules(node: NodeId, pid: number): boolean;
  /** See `ActiveFault.release`. */
  release(from: NodeId, to: NodeId, span: Nanos): Promise<void>;
  /** Applies the active faults in the node's new namespace. */
  restarted(node: RunningNode): Promise<void>;
}

export function createNodeRules(context: AgentContext, totals: TrafficTotals, stalls: Stalls): NodeRules {
  const { run, running } = context;
  const daemons = new Map<NodeId, { readonly pid: number; readonly daemon: QueueDaemon }>();
  /** The process of each node for which rules are installed. */
  const installedFor = new Map<NodeId, number>();
  /** Nodes whose current namespace has the duplication chain. */
  const doubled = new Set<NodeId>();
  const lastInput = new Map<NodeId, string>();
  const counters = createCounters(context);
  let isWatching = false;

  const policyOf = (id: NodeId, node: RunningNode | undefined): QueuePolicy | undefined => {
    const ofLinks = totals.queueOf(id);
    const lookups = node && lookupRuleOf(context, node);
    if (lookups?.delay === undefined) return ofLinks;
    return [
      ...(ofLinks ?? []),
      { ...undelayed, direction: 'to', address: lookups.server, mean: lookups.delay, isHeld: false },
    ];
  };

  /** Starts, updates or stops the node's daemon. Returns the number of held packets that this released. */
  const applyQueue = async (id: NodeId, node: RunningNode | undefined): Promise<number> => {
    const policy = policyOf(id, node);
    const known = daemons.get(id);
    if (known !== undefined && policy !== undefined && node?.pid === known.pid) {
      try {
        return await known.daemon.handle(policy);
      } catch {
        // The daemon has died, so start a new one.
      }
    }
    daemons.delete(id);
    const released = (await known?.daemon.stop()) ?? 0;
    if (policy !== undefined && node !== undefined) {
      const daemon = await startQueue(['nsenter', '-t', String(node.pid), '-n'], policy);
      daemons.set(id, { pid: node.pid, daemon });
    }
    return released;
  };

  const installRules = async (node: RunningNode): Promise<void> => {
    const { id, pid } = node;
    const containers = context.containers();
    if (installedFor.get(id) !== pid) doubled.delete(id);
    if (!doubled.has(id) && Object.keys(containers).some((to) => totals.of(id, to).twice > 0)) {
      await inNamespace(pid, ['iptables', '-w', '-t', 'mangle', '-N', `PP-${run}-TWICE`]);
      await inNamespace(pid, ['sh', '-c', hookDuplication(run)]);
      doubled.add(id);
    }
    const policy = daemons.has(id) ? (totals.queueOf(id) ?? []) : [];
    const isQueued = (direction: 'to' | 'from', peer: NodeId): boolean =>
      policy.some((link) => link.direction === direction && link.address === context.locationOf(peer).address);
    const rulesOf = (peer: NodeId): PeerRules => ({
      loss: totals.of(peer, id).loss,
      queued: isQueued('to', peer),
      queuedIncoming: isQueued('from', peer),
      twice: doubled.has(id) ? totals.of(id, peer).twice : undefined,
    });
    const input = rulesFor(
      id,
      totals.drops(),
      containers,
      run,
      rulesOf,
      stalls.connectionsOf(node),
      lookupRuleOf(context, node),
    );
    if (installedFor.get(id) === pid && lastInput.get(id) === input) return;
    const { failed, output } = await inNamespace(pid, ['iptables-restore', '-w', '--noflush'], input);
    // A node that has just exited needs no rules.
    if (failed && !isGone(stateOf(pid))) throw new Error(`the rules of ${id} were not installed: ${output}`);
    // A new namespace must first route its packets through the run's chains.
    if (installedFor.get(id) !== pid) {
      await inNamespace(pid, ['sh', '-c', hookChains(run)]);
      if (isWatching) await counters.install(node);
    }
    installedFor.set(id, pid);
    lastInput.set(id, input);
  };

  const apply = async (touched: readonly NodeId[]): Promise<number> => {
    const nodes = await running(touched);
    const runningNode = (id: NodeId): RunningNode | undefined => nodes.find((node) => node.id === id);
    const released = await Promise.all(
      touched.map((id) => unlessGone(runningNode(id)?.pid, () => applyQueue(id, runningNode(id)))),
    );
    await Promise.all(nodes.map((node) => unlessGone(node.pid, () => installRules(node))));
    return released.reduce<number>((sum, number) => sum + (number ?? 0), 0);
  };

  return {
    async adopt() {
      const nodes = await running(Object.keys(context.nodes()));
      await Promise.all(nodes.map(installRules));
    },
    async watch() {
      const all = await running(Object.keys(context.containers()));
      const withoutRules = all.filter(({ id, pid }) => installedFor.get(id) !== pid);
      await Promise.all(withoutRules.map((node) => unlessGone(node.pid, () => installRules(node))));
      await Promise.all(all.map(counters.install));
      isWatching = true;
      await counters.read();
    },
    links: counters.read,
    async release(from, to, span) {
      await daemons.get(to)?.daemon.release(context.locationOf(from).address, span / 1e9);
    },
    apply,
    hasRules: (node, pid) => installedFor.get(node) === pid,
    async restarted(node) {
      hideOwnName(context, node);
      await unlessGone(node.pid, () => applyQueue(node.id, node));
      await unlessGone(node.pid, () => installRules(node));
    },
  };
}

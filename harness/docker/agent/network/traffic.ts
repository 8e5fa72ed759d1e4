/**
 * Faults of the network between nodes: what stands is added up for each node, carried into its network namespace as rules
 * and a daemon, and then proven by packets.
 */
import { execa } from 'execa';
import type { Evidence, NodeId } from '../../../core/model/types.ts';
import type { AgentContext, RunningNode } from '../context.ts';
import { isGone, stateOf, unlessGone } from '../processes.ts';
import type { Lease } from '../protocol.ts';
import { hookChains, hookTwice, rulesFor } from './firewall.ts';
import { type QueueDaemon, startQueue } from './queue.ts';
import { createProofs } from './traffic-proofs.ts';
import { createSums } from './traffic-sums.ts';

export interface Traffic {
  adopt(): Promise<void>;
  inject(fault: NetworkFault): Promise<Evidence>;
  /** After its lease has ended. */
  heal(fault: NetworkFault): Promise<Evidence>;
  /** Its namespace is new. */
  restarted(place: RunningNode): Promise<void>;
}

export type NetworkFault = Extract<Lease, { kind: 'cut' | 'hold' | 'disturb' }>;

export function createTraffic(context: AgentContext): Traffic {
  const { run, running } = context;
  const sums = createSums(context);
  const daemons = new Map<NodeId, { readonly pid: number; readonly daemon: QueueDaemon }>();
  /** For which process of each node there are rules. */
  const laid = new Map<NodeId, number>();
  /** Nodes whose packets were ever doubled in their present namespace. */
  const doubled = new Set<NodeId>();
  const prove = createProofs(context, sums, (node, pid) => laid.get(node) === pid);

  /** Brings a node's daemon to what stands; says how many packets that waited went on by it. */
  const applyQueue = async (id: NodeId, place: RunningNode | undefined): Promise<number> => {
    const sum = sums.of(id);
    const needed = sum.mean + sum.jitter + sum.share + sum.rate + sum.held.length > 0;
    const known = daemons.get(id);
    if (known !== undefined && needed && place?.pid === known.pid) {
      try {
        return await known.daemon.handle(sum);
      } catch {
        // It has died; another one takes its place.
      }
    }
    daemons.delete(id);
    const released = (await known?.daemon.stop()) ?? 0;
    if (needed && place !== undefined) {
      const daemon = await startQueue(['nsenter', ...inNet(place.pid)], sum);
      daemons.set(id, { pid: place.pid, daemon });
    }
    return released;
  };

  const layRules = async ({ id, pid }: RunningNode): Promise<void> => {
    const { loss, twice } = sums.of(id);
    if (laid.get(id) !== pid) doubled.delete(id);
    if (twice > 0 && !doubled.has(id)) {
      await execa('nsenter', [...inNet(pid), 'iptables', '-w', '-t', 'mangle', '-N', `PP-${run}-TWICE`], {
        reject: false,
      });
      await execa('nsenter', [...inNet(pid), 'sh', '-c', hookTwice(run)], { reject: false });
      doubled.add(id);
    }
    const outgoing = { loss, queued: daemons.has(id), twice: doubled.has(id) ? twice : undefined };
    const input = rulesFor(id, sums.drops(), context.nodes(), run, outgoing);
    const { failed, message } = await execa('nsenter', [...inNet(pid), 'iptables-restore', '-w', '--noflush'], {
      ...{ input, reject: false },
    });
    // One that has just died needs no rules.
    if (failed && !isGone(stateOf(pid))) throw new Error(message);
    // Whoever comes first to a new namespace leads its packets through our chains.
    if (laid.get(id) !== pid) await hook(run, pid);
    laid.set(id, pid);
  };

  const apply = async (touched: readonly NodeId[]): Promise<number> => {
    const places = await running(touched);
    const placed = (id: NodeId): RunningNode | undefined => places.find((place) => place.id === id);
    const released = await Promise.all(
      touched.map((id) => unlessGone(placed(id)?.pid, () => applyQueue(id, placed(id)))),
    );
    await Promise.all(places.map((place) => unlessGone(place.pid, () => layRules(place))));
    return released.reduce<number>((sum, number) => sum + (number ?? 0), 0);
  };

  const touchedBy = (fault: NetworkFault): NodeId[] =>
    fault.kind === 'disturb' ? [...fault.nodes] : [...new Set(fault.drops.flat())];
  const proofOf = (fault: NetworkFault): Promise<Evidence> => {
    if (fault.kind !== 'disturb') return prove.links(touchedBy(fault));
    return fault.disturbance.kind === 'slow' ? prove.delays() : prove.disturbance(fault.nodes, fault.disturbance);
  };

  return {
    async adopt() {
      const places = await running(Object.keys(context.nodes()));
      await Promise.all(places.map(layRules));
    },
    async inject(fault) {
      await apply(touchedBy(fault));
      return proofOf(fault);
    },
    async heal(fault) {
      const released = await apply(touchedBy(fault));
      if (fault.kind === 'disturb') return fault.disturbance.kind === 'slow' ? prove.delays() : prove.rest();
      const { took, how } = await prove.links(touchedBy(fault));
      return { took, how: fault.kind === 'cut' ? how : `${released} packets that had waited went on; ${how}` };
    },
    async restarted(place) {
      await unlessGone(place.pid, () => applyQueue(place.id, place));
      await unlessGone(place.pid, () => layRules(place));
    },
  };
}

const hook = (run: string, pid: number) =>
  execa('nsenter', [...inNet(pid), 'sh', '-c', hookChains(run)], { reject: false });

const inNet = (pid: number): string[] => ['-t', String(pid), '-n'];

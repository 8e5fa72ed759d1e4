/**
 * What all faults at containers share: the run's parts, faults that the agent holds as leases, and cures that work once.
 */
import type { Agent } from 'node:http';
import type { ActiveFault } from '../../core/faults/cluster.ts';
import { allOf } from '../../core/faults/evidence.ts';
import type { Recorder } from '../../core/history/history.ts';
import type { Target } from '../../core/model/target.ts';
import type { Evidence, Nanos, NodeEvent, NodeId, VariantSettings } from '../../core/model/types.ts';
import type { Abilities, Fault } from '../agent/protocol.ts';
import type { AgentLink } from '../agent-link.ts';
import type { EngineResources } from '../engine/resources.ts';
import { ports } from '../entry/settings.ts';
import type { NodeReport } from '../entry.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { asking } from '../nodes/http.ts';

export interface ClusterParts {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly nodes: ReadonlyMap<NodeId, ContainerNode>;
  readonly agent: AgentLink;
  readonly abilities: Abilities;
  readonly resources: EngineResources;
  /** The node's data folder. `onNodesWithData` keeps faults that need one away from nodes without one. */
  folderOf(id: NodeId): string;
  /** Each node has a disk of its own there. */
  readonly disks: boolean;
  readonly recorder: Recorder;
  readonly http: Agent;
  /** The container port at which the node is asked; undefined where it publishes none. */
  portOf(id: NodeId): number | undefined;
  /** Whether no client asks this node, but others do. */
  isBehind(id: NodeId): boolean;
  now(): Nanos;
  /** Something happened that the run may wait for. */
  acted(): void;
  /** Everything is being removed. */
  closed(): boolean;
}

export interface Injector {
  nodeOf(id: NodeId): ContainerNode;
  /** Where the node is asked, on loopback; undefined while it is down. */
  publishedPort(node: ContainerNode): number | undefined;
  record(node: NodeId, kind: NodeEvent['kind'], at?: Nanos): void;
  /** A cure works once, and says the same when asked again. */
  activeFault(evidence: Evidence, cure: () => Promise<Evidence>): ActiveFault;
  /** A fault that the agent keeps in force until it is told to heal it. */
  lease(fault: Fault): Promise<Lease>;
  leased(fault: Fault): Promise<ActiveFault>;
  /** Does what moves the node's clock, or may; says whether nothing else did at the same time. */
  stir<T>(id: NodeId, action: () => Promise<T>): Promise<{ readonly done: T; readonly alone: boolean }>;
  /** What one of our own nodes reports; undefined where it does not answer in time. */
  report(node: ContainerNode, timeoutMs: number): Promise<NodeReport | undefined>;
}

interface Lease {
  readonly evidence: Evidence;
  heal(): Promise<Evidence>;
}

export function createInjector(parts: ClusterParts): Injector {
  const { nodes, agent, recorder, http, portOf, now, acted } = parts;
  let leases = 0;
  const stirs = new Map<NodeId, { begun: number; underWay: number }>();

  const activeFault: Injector['activeFault'] = (evidence, cure) => {
    acted();
    let healed: Promise<Evidence> | undefined;
    return {
      evidence,
      heal() {
        healed ??= cure().finally(acted);
        return healed;
      },
    };
  };
  const lease: Injector['lease'] = async (fault) => {
    const number = ++leases;
    const evidence = await agent.prove({ do: 'inject', lease: number, fault });
    return { evidence, heal: () => agent.prove({ do: 'heal', lease: number }) };
  };

  return {
    nodeOf(id) {
      const node = nodes.get(id);
      if (node === undefined) throw new Error(`there is no node ${id} among ${[...nodes.keys()].join(' ')}`);
      return node;
    },
    publishedPort(node) {
      const port = portOf(node.id);
      return port === undefined ? undefined : node.port(port);
    },
    record: (node, kind, at = now()) => recorder.event({ at, node, kind }),
    activeFault,
    lease,
    async leased(fault) {
      const { evidence, heal } = await lease(fault);
      return activeFault(evidence, heal);
    },
    async stir(id, action) {
      const stirring = stirs.get(id) ?? { begun: 0, underWay: 0 };
      stirs.set(id, stirring);
      const quiet = stirring.underWay === 0;
      const mine = ++stirring.begun;
      stirring.underWay++;
      try {
        const done = await action();
        return { done, alone: quiet && stirring.begun === mine };
      } finally {
        stirring.underWay--;
      }
    },
    async report(node, timeoutMs) {
      const port = node.port(ports.clients);
      if (port === undefined) return undefined;
      const reply = await asking({ agent: http, port, method: 'GET', path: '/inspect', timeoutMs });
      return reply.kind === 'answer' ? (reply.body as unknown as NodeReport) : undefined;
    },
  };
}

/** All must have taken effect. */
export const join = (parts: readonly Evidence[]): Evidence => allOf(parts, ', ');

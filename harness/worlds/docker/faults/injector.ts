/** Helpers shared by all container faults: node lookup, agent leases and idempotent heals. */

import type { Agent } from 'node:http';
import type { ProgramChannel } from '#harness/core/client-program/channel';
import type { ActivitySource } from '#harness/core/faults/activity';
import type { ActiveFault } from '#harness/core/faults/cluster';
import { allOf } from '#harness/core/faults/evidence';
import type { Recorder } from '#harness/core/history/history';
import type { Target } from '#harness/core/model/target';
import type { Evidence, Nanos, NodeEvent, NodeId, VariantSettings } from '#harness/core/model/types';
import type { Abilities, Fault } from '../agent/protocol.ts';
import type { AgentLink } from '../agent-link.ts';
import type { ClientPorts } from '../clients/client-ports.ts';
import type { EngineResources } from '../engine/resources.ts';
import { ports } from '../entry/settings.ts';
import type { NodeReport } from '../entry.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { requestNode } from '../nodes/http.ts';
import type { Malfunctions } from './malfunctions.ts';
import type { SparedFiles } from './spared-files.ts';

export interface ClusterParts {
  readonly target: Target;
  readonly variant: VariantSettings;
  readonly roles: Readonly<Record<NodeId, string>>;
  readonly nodes: ReadonlyMap<NodeId, ContainerNode>;
  readonly helpers: readonly ContainerNode[];
  readonly agent: AgentLink;
  readonly clientPorts: ClientPorts;
  readonly clientProgram?: ProgramChannel;
  readonly malfunctions: Malfunctions;
  readonly spared: Pick<SparedFiles, 'spare'>;
  readonly lines: ActivitySource;
  /** If set, a network fault or its heal counts as soon as its rules are in place. The run must wait for these probes at its end. */
  readonly laterProbes: Promise<Evidence>[] | undefined;
  readonly abilities: Abilities;
  readonly resources: EngineResources;
  /** The node's data folder. `onNodesWithData` keeps faults that need one away from nodes without one. */
  folderOf(id: NodeId): string;
  /** Whether each node has a dedicated disk. */
  readonly disks: boolean;
  readonly recorder: Recorder;
  readonly http: Agent;
  /** The node's client port in its container, or undefined if it publishes none. */
  portOf(id: NodeId): number | undefined;
  /** Whether the node is a backend that only other nodes call. */
  isBehind(id: NodeId): boolean;
  now(): Nanos;
  /** Wakes the run so that it rechecks its end condition. */
  acted(): void;
  /** Whether the run is being torn down. */
  closed(): boolean;
}

export interface Injector {
  nodeOf(id: NodeId): ContainerNode;
  /** The node's client port on loopback, or undefined while it is down. */
  publishedPort(node: ContainerNode): number | undefined;
  record(node: NodeId, kind: NodeEvent['kind'], at?: Nanos): void;
  /** `undo` runs at most once. Later heals return the same evidence. */
  activeFault(evidence: Evidence, undo: () => Promise<Evidence>): ActiveFault;
  /** Injects a fault that the agent keeps active until it is healed. */
  lease(fault: Fault): Promise<Lease>;
  leased(fault: Fault): Promise<ActiveFault>;
  /** Runs an action that may change the node's clock. `alone` is true if no other such action overlapped it. */
  trackClockChange<T>(id: NodeId, action: () => Promise<T>): Promise<{ readonly done: T; readonly alone: boolean }>;
  /** The report of a built-in node, or undefined if it does not respond in time. */
  report(node: ContainerNode, timeoutMs: number): Promise<NodeReport | undefined>;
}

interface Lease {
  readonly evidence: Evidence;
  heal(): Promise<Evidence>;
}

export function createInjector(parts: ClusterParts): Injector {
  const { nodes, agent, recorder, http, portOf, now, acted } = parts;
  let leases = 0;
  const clockChanges = new Map<NodeId, { started: number; inProgress: number }>();

  const activeFault: Injector['activeFault'] = (evidence, undo) => {
    acted();
    let healed: Promise<Evidence> | undefined;
    return {
      evidence,
      heal() {
        healed ??= parts.malfunctions.attempt(undo()).finally(acted);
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
    async trackClockChange(id, action) {
      const changes = clockChanges.get(id) ?? { started: 0, inProgress: 0 };
      clockChanges.set(id, changes);
      const wasIdle = changes.inProgress === 0;
      const sequence = ++changes.started;
      changes.inProgress++;
      try {
        const done = await action();
        return { done, alone: wasIdle && changes.started === sequence };
      } finally {
        changes.inProgress--;
      }
    },
    async report(node, timeoutMs) {
      const port = node.port(ports.clients);
      if (port === undefined) return undefined;
      const reply = await requestNode({ agent: http, port, method: 'GET', path: '/inspect', timeoutMs });
      return reply.kind === 'answer' ? (reply.body as unknown as NodeReport) : undefined;
    },
  };
}

/** Combines evidence. Every part must have taken effect. */
export const join = (parts: readonly Evidence[]): Evidence => allOf(parts, ', ');

/** How a run's containers come up: the fault agent and the network at the same time, then helpers and nodes, until all of them serve. */
import type { Agent } from 'node:http';
import type { SystemContainer } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import type { Abilities } from '../agent/protocol.ts';
import { type AgentLink, startAgent } from '../agent-link.ts';
import { nodeProgram } from '../bundle.ts';
import type { Engine } from '../engine/engine.ts';
import type { Preparation } from '../images/preparation.ts';
import type { ContainerNode, NodeListener } from './container-node.ts';
import { createNetwork, launchFleet, makeDisks, mechanismContainer, nodeFolder } from './fleet.ts';
import { untilHelped } from './helpers.ts';
import { untilReady, type Waiting } from './readiness.ts';

export interface StartUpOptions extends Pick<WorldOptions, 'target' | 'variant' | 'roles' | 'seed' | 'signal'> {
  readonly engine: Engine;
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly prepared: Preparation;
  readonly http: Agent;
  readonly listener: NodeListener;
  /** Nodes have disks of their own. */
  readonly disks: boolean;
  readonly entry: string | undefined;
  readonly progress: ((text: string) => void) | undefined;
  readonly logOf: ((node: NodeId) => string) | undefined;
  /** Told as soon as it is there: it has to be ended whatever comes after. */
  hasAgent(agent: AgentLink): void;
}

export interface Started {
  readonly agent: AgentLink;
  readonly abilities: Abilities;
  readonly nodes: readonly ContainerNode[];
  readonly helpers: readonly ContainerNode[];
  setting(id: NodeId): SystemContainer;
}

export async function startUp(options: StartUpOptions): Promise<Started> {
  const { engine, run, prepared, disks, hasAgent } = options;
  const powered = startAgent({ engine, run, image: prepared.base, disks }).then(async (agent) => {
    hasAgent(agent);
    return { agent, ...(await agent.ask({ do: 'examine' })) };
  });
  const launching = launch(options, powered);
  // Both to their ends, also where one fails: nothing may come up after everything was removed.
  await Promise.allSettled([powered, launching]);
  const [{ agent, abilities }, { setting, launched }] = [await powered, await launching];
  if (abilities === undefined) throw new Error('the fault agent did not say what it can');
  const nodes = launched.filter(({ id }) => !(id in prepared.helpers));
  const places = nodes.map(({ id, container, address }) => [id, { container: container.id, address }] as const);
  await agent.ask({ do: 'adopt', nodes: Object.fromEntries(places) });
  const listeners = async (node: NodeId) => (await agent.ask({ do: 'listeners', node })).listeners ?? [];
  await Promise.all(
    nodes.map((node) => {
      const [mainPort, ...otherPorts] = setting(node.id).ports;
      return untilReady(node, { ...waitingFor(options, node.id), mainPort, otherPorts, listeners });
    }),
  );
  return { agent, abilities, nodes, helpers: launched.filter((node) => !nodes.includes(node)), setting };
}

/** Resolves when all are started, and helpers serve. */
async function launch(options: StartUpOptions, powered: Promise<{ readonly agent: AgentLink }>) {
  const { engine, run, labels, target, variant, roles, seed, prepared, disks, entry, listener } = options;
  const { helpers, all, imageOf } = prepared;
  const ids = Object.keys(roles);
  const { name, prefix } = await createNetwork(engine, `pitchpole-${run}`, labels);
  const addresses = Object.fromEntries(all.map((id, index) => [id, `${prefix}.${index + 11}`]));
  const wallEpoch = Date.now();
  const setting = (self: NodeId): SystemContainer =>
    helpers[self] ??
    target.system?.container(self, ids, variant) ??
    mechanismContainer({ target: target.name, variant, self, addresses, roles, seed, wallEpoch, folder: nodeFolder });
  const program = target.node === undefined ? undefined : await nodeProgram(entry);
  const volumes = disks ? await makeDisks(engine, (await powered).agent, run, labels, ids) : undefined;
  const serving = new Map<NodeId, Promise<void>>();
  const served = (node: ContainerNode): Promise<void> => {
    const known = serving.get(node.id) ?? untilHelped(node, setting(node.id), waitingFor(options, node.id));
    serving.set(node.id, known);
    return known;
  };
  const launched = await launchFleet({
    ...{ engine, run, labels, network: name, addresses, setting, program, volumes, listener },
    ...{ ids: all, imageOf, served },
  });
  await Promise.all(launched.filter(({ id }) => id in helpers).map(served));
  return { setting, launched };
}

/** What clients do not ask is not asked here as they would. */
function waitingFor({ target, http, prepared, progress, signal, logOf }: StartUpOptions, id: NodeId): Waiting {
  return {
    target: prepared.isBehind(id) ? { name: target.name, system: {} } : target,
    ...{ http, mainPort: undefined, progress, signal },
    // The agent knows nothing of them yet.
    listeners: async () => undefined,
    ...defined({ log: logOf }),
  };
}

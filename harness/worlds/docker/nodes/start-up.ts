/** Starts the fault agent, the network, the volumes and the containers of a run, and waits until all of them are ready. */

import type { Agent } from 'node:http';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { hasNodeCode, isSystem } from '#harness/core/model/target-kinds';
import type { NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { mayFinish } from '../../common/helpers.ts';
import type { StartUp } from '../../common/start-up/model.ts';
import { startAll, untilAssembled } from '../../common/start-up/start-up.ts';
import { createTasks, type Tasks } from '../../common/tasks.ts';
import type { Abilities } from '../agent/protocol.ts';
import { type AgentLink, startAgent } from '../agent-link.ts';
import type { Boundary } from '../boundary.ts';
import { nodeProgram } from '../bundle.ts';
import type { ClientPorts } from '../clients/client-ports.ts';
import type { Engine } from '../engine/engine.ts';
import type { Preparation } from '../images/preparation.ts';
import type { Phases } from '../phases.ts';
import { createVolumes } from '../storage/volumes.ts';
import type { Outside } from '../stubs/outside.ts';
import { addressesIn } from './addresses.ts';
import type { ContainerNode, NodeListener } from './container-node.ts';
import { explainRefusal } from './container-options.ts';
import { createNode, mechanismContainer, nodeFolder } from './fleet.ts';
import { answersInspection, untilLinked } from './linked.ts';
import { createNetwork } from './network.ts';
import { realClock, type StartingContainer, startingContainer } from './starting.ts';

export interface StartUpOptions
  extends Pick<WorldOptions, 'target' | 'variant' | 'roles' | 'seed' | 'signal' | 'recorder' | 'tracesStore'> {
  readonly engine: Engine;
  readonly apiVersion: string;
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly prepared: Preparation;
  readonly http: Agent;
  readonly clientPorts: ClientPorts;
  readonly listener: NodeListener;
  readonly phases: Phases;
  /** Give each node a disk that can lose power, if the engine can. */
  readonly disks: boolean;
  readonly entry: string | undefined;
  readonly progress: ((text: string) => void) | undefined;
  readonly logOf: ((node: NodeId) => string) | undefined;
  readonly outside: Outside | undefined;
  readonly boundary: Boundary | undefined;
  isOver(): boolean;
  /** Called as soon as the agent runs, so that the caller can stop it even if start-up fails. */
  onAgent(agent: AgentLink): void;
  /** Called when all containers run, before the cluster has formed. */
  readonly onRunning?: ((containers: readonly ContainerNode[], agent: AgentLink) => Promise<void>) | undefined;
  /** Called when the network exists. No container starts until it resolves. */
  readonly onNetwork?: ((agent: AgentLink, addresses: Readonly<Record<NodeId, string>>) => Promise<void>) | undefined;
}

export interface Started {
  readonly agent: AgentLink;
  readonly abilities: Abilities;
  readonly nodes: readonly ContainerNode[];
  readonly helpers: readonly ContainerNode[];
  readonly tasks: Tasks;
  /** The evidence that the nodes have formed a cluster, if the system gives any. */
  readonly proof: string | undefined;
  /** The port in the container that shows whether a node is up. */
  mainPort(node: NodeId): number | undefined;
}

type ExaminedAgent = Pick<Started, 'agent' | 'abilities'>;

export async function startUp(options: StartUpOptions): Promise<Started> {
  const { engine, run, prepared, disks, target, http, phases, tracesStore = false } = options;
  const started = startAgent({ engine, run, image: prepared.agentImage, disks: disks || tracesStore });
  const examined = started.then(async (agent) => {
    options.onAgent(agent);
    const { abilities } = await agent.ask({ do: 'examine' });
    if (abilities === undefined) throw new Error('the fault agent did not report its abilities');
    return { agent, abilities };
  });
  const tasks = createTasks(options);
  let isStarting = true;
  const listener = watchingExits(options, tasks, () => isStarting);
  const system = target.system ?? { ready: (address: string) => answersInspection(address, http) };
  const procedure: StartUp = {
    ...options,
    target: { name: target.name, system },
    clock: realClock,
    tasks,
    onReady: phases.ready,
  };
  const launching = create({ ...options, listener }, started, examined).then((all) =>
    tracesStore ? Promise.all(all.values()) : startAll(procedure, all),
  );
  // Wait for both even if one fails: nothing may appear after the run has been removed.
  await Promise.allSettled([examined, launching]);
  const [{ agent, abilities }, containers] = [await examined, await launching.catch(explainRefusal)];
  isStarting = false;
  phases.end('services');
  const nodes = containers.filter(({ isHelper }) => !isHelper).map(({ node }) => node);
  const helpers = containers.filter(({ isHelper }) => isHelper).map(({ node }) => node);
  const places = nodes.map(({ id, container, address }) => [id, { container: container.id, address }] as const);
  await agent.ask({ do: 'adopt', nodes: Object.fromEntries(places) });
  await options.onRunning?.([...nodes, ...helpers], agent);
  phases.end('fault agent');
  // A driver in `assemble` may follow the names that the nodes announce.
  const assemble = () => options.clientPorts.asClient('anywhere', () => untilAssembled(procedure, containers));
  const proof = tracesStore ? undefined : await assemble();
  if (!isSystem(target)) await untilLinked(options, nodes, http);
  phases.end('cluster');
  const mainPort = (node: NodeId): number | undefined => containers.find(({ id }) => id === node)?.mainPort;
  return { agent, abilities, nodes, helpers, tasks, proof, mainPort };
}

/** Takes the end of a task out of the exits, and reports a crash loop. One restart is normal while a dependency starts. */
function watchingExits(
  { listener, progress, roles, isOver }: StartUpOptions,
  tasks: Tasks,
  isStarting: () => boolean,
): NodeListener {
  const exits = new Map<NodeId, number>();
  return {
    ...listener,
    exited(node, setting, exit) {
      if (!isOver() && tasks.exited(node, setting, exit)) {
        progress?.(`${node} exited with code 0, so it counts as a one-off task and gets no faults`);
        return;
      }
      if (!isOver() && node in roles && exit.code === 0 && !exit.restarts && mayFinish(setting)) {
        progress?.(`${node} exited with code 0. If it is a one-off task, leave it out of \`nodes\``);
      }
      exits.set(node, (exits.get(node) ?? 0) + 1);
      if (isStarting() && exits.get(node) === 2) {
        progress?.(`${node} keeps exiting with code ${exit.code}: ${exit.lastOutput || 'no output'}`);
      }
      listener.exited(node, setting, exit);
    },
  };
}

/** Creates the network and the volumes, and begins to create the containers. */
async function create(
  options: StartUpOptions,
  agent: Promise<AgentLink>,
  examined: Promise<ExaminedAgent>,
): Promise<Map<NodeId, Promise<StartingContainer>>> {
  const { engine, run, labels, target, variant, roles, seed, prepared } = options;
  const isolated = isIsolated(target);
  const fixed = new Map(prepared.all.map((id) => [id, prepared.settings.get(id)?.address]));
  const { name: network, prefix } = await createNetwork(engine, `pitchpole-${run}`, labels, {
    masquerades: options.boundary?.hasOpenings,
    fixedAddress: fixed.values().find(Boolean),
    usesPools: [...prepared.settings.values()].some(({ dockerDefaults }) => dockerDefaults),
  });
  const addresses = addressesIn(prefix, fixed);
  const wallEpoch = Date.now();
  const settingOf = (self: NodeId): SystemContainer =>
    prepared.settings.get(self) ??
    mechanismContainer({ target: target.name, variant, self, addresses, roles, seed, wallEpoch, folder: nodeFolder });
  const settings = new Map(prepared.all.map((id) => [id, settingOf(id)]));
  const program = !hasNodeCode(target) ? undefined : await nodeProgram(options.entry);
  const disks = options.disks ? disksOf(await examined, Object.keys(roles)) : undefined;
  const binds = await createVolumes({ ...options, image: prepared.base, settings, disks });
  options.phases.end('network and volumes');
  const link = await agent;
  const [outside] = await Promise.all([
    options.outside?.start(link, addresses),
    options.onNetwork?.(link, addresses),
    options.boundary?.close(link, prefix, addresses),
  ]);
  options.phases.end('fault agent');
  const fleet = { ...options, ...prepared, network, isolated, outside, addresses, binds, program };
  const createOne = async (id: NodeId, setting: SystemContainer): Promise<StartingContainer> => {
    const facts = { isHelper: id in prepared.helpers, isBehind: prepared.isBehind(id), log: options.logOf?.(id) };
    return startingContainer(await createNode(id, setting, fleet), facts, agent);
  };
  return new Map([...settings].map(([id, setting]) => [id, createOne(id, setting)]));
}

export const isIsolated = ({ system }: WorldOptions['target']): boolean =>
  system?.isolated === true || (system?.stubs ?? []).length > 0;

/** Without loop devices, as on a rootless engine, nodes get plain volumes and the faults that need a disk are skipped. */
export const disksOf = ({ agent, abilities }: ExaminedAgent, nodes: readonly NodeId[]) =>
  'means' in abilities.power ? { agent, nodes } : undefined;

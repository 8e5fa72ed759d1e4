/** Starts the fault agent, the network, the volumes and the containers of a run, and waits until all of them are ready. */
import type { Agent } from 'node:http';
import type { SystemContainer } from '../../core/model/container.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { mayFinish } from '../../system/helpers.ts';
import { createTasks, type Tasks } from '../../system/tasks.ts';
import type { Abilities } from '../agent/protocol.ts';
import { type AgentLink, startAgent } from '../agent-link.ts';
import { nodeProgram } from '../bundle.ts';
import type { Engine } from '../engine/engine.ts';
import type { Preparation } from '../images/preparation.ts';
import { createVolumes } from '../storage/volumes.ts';
import type { Outside } from '../stubs/outside.ts';
import type { ContainerNode, NodeListener } from './container-node.ts';
import { explainRefusal } from './container-options.ts';
import { launchFleet, mechanismContainer, nodeFolder } from './fleet.ts';
import { untilHelperReady } from './helpers.ts';
import { createNetwork } from './network.ts';
import { type ReadinessOptions, untilReady } from './readiness.ts';

export interface StartUpOptions
  extends Pick<WorldOptions, 'target' | 'variant' | 'roles' | 'seed' | 'signal' | 'recorder'> {
  readonly engine: Engine;
  readonly run: string;
  readonly labels: Record<string, string>;
  readonly prepared: Preparation;
  readonly http: Agent;
  readonly listener: NodeListener;
  /** Give each node a disk that can lose power, if the engine can. */
  readonly disks: boolean;
  readonly entry: string | undefined;
  readonly progress: ((text: string) => void) | undefined;
  readonly logOf: ((node: NodeId) => string) | undefined;
  readonly outside: Outside | undefined;
  isOver(): boolean;
  /** Called as soon as the agent runs, so that the caller can stop it even if start-up fails. */
  onAgent(agent: AgentLink): void;
  /** Called when the network exists. No container starts until it resolves. */
  readonly onNetwork?: ((agent: AgentLink, addresses: Readonly<Record<NodeId, string>>) => Promise<void>) | undefined;
}

export interface Started {
  readonly agent: AgentLink;
  readonly abilities: Abilities;
  readonly nodes: readonly ContainerNode[];
  readonly helpers: readonly ContainerNode[];
  readonly tasks: Tasks;
  /** The port in the container that shows whether a node is up. */
  mainPort(node: NodeId): number | undefined;
}

type ExaminedAgent = Pick<Started, 'agent' | 'abilities'>;

export async function startUp(options: StartUpOptions): Promise<Started> {
  const { engine, run, prepared, disks } = options;
  const started = startAgent({ engine, run, image: prepared.base, disks });
  const examined = started.then(async (agent) => {
    options.onAgent(agent);
    const { abilities } = await agent.ask({ do: 'examine' });
    if (abilities === undefined) throw new Error('the fault agent did not report its abilities');
    return { agent, abilities };
  });
  const tasks = createTasks(options);
  let isStarting = true;
  const listener = watchingExits(options, tasks, () => isStarting);
  const launching = launch({ ...options, listener }, started, examined);
  // Wait for both even if one fails: nothing may appear after the run has been removed.
  await Promise.allSettled([examined, launching]);
  const [{ agent, abilities }, containers] = [await examined, await launching.catch(explainRefusal)];
  const nodes = containers.filter(({ id }) => !(id in prepared.helpers));
  const places = nodes.map(({ id, container, address }) => [id, { container: container.id, address }] as const);
  await agent.ask({ do: 'adopt', nodes: Object.fromEntries(places) });
  const listeners = async (node: NodeId) => (await agent.ask({ do: 'listeners', node })).listeners ?? [];
  const ports = await Promise.all(
    nodes.map((node) => {
      const [mainPort, ...otherPorts] = node.setting.ports;
      const readiness = { ...waitingFor(options, prepared.isBehind(node.id)), mainPort, otherPorts, listeners };
      return untilReady(node, readiness).catch((error: unknown) => {
        if (tasks.hasFinished(node.id)) return undefined;
        throw error;
      });
    }),
  );
  isStarting = false;
  const mainPort = (node: NodeId): number | undefined => ports[nodes.findIndex(({ id }) => id === node)];
  return { agent, abilities, nodes, helpers: containers.filter((node) => !nodes.includes(node)), tasks, mainPort };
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

/** Resolves when all containers have started and the helpers are ready. */
async function launch(
  options: StartUpOptions,
  agent: Promise<AgentLink>,
  examined: Promise<ExaminedAgent>,
): Promise<ContainerNode[]> {
  const { engine, run, labels, target, variant, roles, seed, prepared } = options;
  const isolated = target.system?.isolated === true || (target.system?.stubs ?? []).length > 0;
  const { name: network, prefix } = await createNetwork(engine, `pitchpole-${run}`, labels, isolated);
  const addresses = Object.fromEntries(prepared.all.map((id, index) => [id, `${prefix}.${index + 11}`]));
  const wallEpoch = Date.now();
  const settingOf = (self: NodeId): SystemContainer =>
    prepared.settings.get(self) ??
    mechanismContainer({ target: target.name, variant, self, addresses, roles, seed, wallEpoch, folder: nodeFolder });
  const settings = new Map(prepared.all.map((id) => [id, settingOf(id)]));
  const program = target.node === undefined ? undefined : await nodeProgram(options.entry);
  const disks = options.disks ? disksOf(await examined, Object.keys(roles)) : undefined;
  const binds = await createVolumes({ ...options, image: prepared.base, settings, disks });
  const link = await agent;
  const [outside] = await Promise.all([options.outside?.start(link, addresses), options.onNetwork?.(link, addresses)]);

  const waits = new Map<string, Promise<void>>();
  const untilDependencyReady = (node: ContainerNode, condition?: 'healthy'): Promise<void> => {
    const isBehind = condition === 'healthy' || prepared.isBehind(node.id);
    const key = `${node.id} ${isBehind}`;
    const wait = waits.get(key) ?? untilHelperReady(node, waitingFor(options, isBehind));
    waits.set(key, wait);
    return wait;
  };
  const containers = await launchFleet({
    ...options,
    ...prepared,
    network,
    isolated,
    outside,
    addresses,
    settings,
    binds,
    program,
    untilReady: untilDependencyReady,
  });
  await Promise.all(containers.filter(({ id }) => id in prepared.helpers).map((node) => untilDependencyReady(node)));
  return containers;
}

/** Without loop devices, as on a rootless engine, nodes get plain volumes and the faults that need a disk are skipped. */
export const disksOf = ({ agent, abilities }: ExaminedAgent, nodes: readonly NodeId[]) =>
  'means' in abilities.power ? { agent, nodes } : undefined;

/** `System.ready` applies only to nodes that clients use. Those behind them are ready when their health check or port says so. */
function waitingFor({ target, http, progress, signal, logOf }: StartUpOptions, isBehind: boolean): ReadinessOptions {
  return {
    target: isBehind ? { name: target.name, system: {} } : target,
    http,
    isBehind,
    mainPort: undefined,
    progress,
    signal,
    // The agent does not know the containers yet.
    listeners: async () => undefined,
    ...defined({ log: logOf }),
  };
}

/**
 * The Docker world: each node is a container on a private network, with real sockets, files and signals, and the host's
 * monotonic clock.
 *
 * The controller uses only the engine's API and loopback. Everything that needs privileges is done by the run's fault
 * agent, which also cleans up if the controller dies.
 */

import { randomBytes } from 'node:crypto';
import { Agent } from 'node:http';
import type { AllowedAddress } from '../../core/model/stack/allowed-address.ts';
import { withPlainStatus } from '../../core/model/stack/plain-status.ts';
import { isSystem } from '../../core/model/target-kinds.ts';
import { assembledNote, type Evidence, type NodeId } from '../../core/model/types.ts';
import type { World, WorldOptions } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { noteClientErrors } from '../common/client-errors.ts';
import { catchErrors } from '../common/uncaught.ts';
import type { AgentLink } from './agent-link.ts';
import { createBoundary } from './boundary.ts';
import { createCallRecording } from './calls.ts';
import { type ClientPorts, createClientPorts } from './clients/client-ports.ts';
import { createContainerProgram } from './clients/client-program.ts';
import { connectionsTo } from './clients/connections.ts';
import { createCluster, watchLinks } from './cluster.ts';
import {
  connectEngine,
  type Engine,
  ownerLabel,
  reasonOf,
  requireEngine,
  runLabel,
  statusOf,
} from './engine/engine.ts';
import { owner } from './engine/owner.ts';
import { removeAll } from './engine/sweep.ts';
import { needsRelays } from './faults/capabilities.ts';
import type { ClusterParts } from './faults/injector.ts';
import { createMalfunctions } from './faults/malfunctions.ts';
import { syncDataFolders } from './faults/process-faults.ts';
import { createSparedFiles } from './faults/spared-files.ts';
import { prepare } from './images/preparation.ts';
import type { ContainerNode } from './nodes/container-node.ts';
import { createLogCollector, type LogCollector } from './nodes/log-collector.ts';
import { createSelfChecks } from './nodes/self-checks.ts';
import { type Started, startUp } from './nodes/start-up.ts';
import { createPhases, type Phases } from './phases.ts';
import { createRunClock, measureEngineOffset, type RunClock } from './run-clock.ts';
import { createTracedStore } from './store/traced-store.ts';
import { createOutside } from './stubs/outside.ts';

export interface DockerOptions {
  readonly engine?: Engine;
  /** Give each node a dedicated disk that supports power cuts. Needs loop devices and takes about 0.1 s per node. */
  readonly powerCuttable?: boolean;
  /** The source file of the program that runs nodes. Default: the program for the built-in targets. */
  readonly entry?: string;
  /** Receives progress messages for slow steps, such as image builds. */
  readonly progress?: (text: string) => void;
  /** Receives the phases of the start, and later those of the stop. */
  readonly onTimed?: (what: 'started' | 'stopped', phases: Phases) => void;
  /** Never contact an image registry. Default: the value of `PITCHPOLE_OFFLINE`. */
  readonly offline?: boolean | undefined;
  /** What the containers may connect to outside the run. Default: nothing. */
  readonly allowed?: readonly AllowedAddress[];
  /** Keep the containers and network after the run. The first sweep after this process has exited removes them. */
  readonly keep?: boolean;
  /** Do not remove the leftovers of dead runs first. */
  readonly skipSweep?: boolean;
}

export interface DockerWorld extends World {
  /** The value of the `pitchpole.run` label on the run's resources. */
  readonly runId: string;
}

/** Docker 20.10 can deadlock when a fault stops several containers at once. Only a restart ends that. */
const stuckRemoval = {
  afterMs: 120_000,
  text: 'Docker has not removed the containers after 2 min. If this lasts, restart Docker and run `pitchpole doctor --clean`.',
};

export async function createDockerWorld(options: WorldOptions & DockerOptions): Promise<DockerWorld> {
  const { target, variant, roles, recorder, progress, entry, powerCuttable: disks = false } = options;
  const engine = options.engine ?? connectEngine();
  const phases = createPhases();
  const { apiVersion } = await requireEngine(engine);
  const prepared = await prepare(options, { engine, progress, offline: options.offline });
  phases.end('images');
  const run = randomBytes(4).toString('hex');
  const labels = { [runLabel]: run, [ownerLabel]: owner() };
  const http = new Agent({ keepAlive: true });
  const clock = createRunClock();
  const logOf = options.logs === undefined ? undefined : (node: NodeId): string => `${options.logs}.${node}.log`;
  const malfunctions = createMalfunctions(recorder, clock);
  const logs = createLogCollector(options, prepared, clock, logOf, malfunctions);
  const selfChecks = createSelfChecks(options, clock, logs.mask);
  const program = createContainerProgram(options, prepared, clock, logs.mask);
  const ofProgram = defined({ clientProgram: program?.channel });
  const listener = selfChecks?.extend(logs.listener) ?? logs.listener;
  const calls =
    target.system?.recordCalls === true && !options.tracesStore
      ? createCallRecording({ run, recorder, clock, progress, mask: logs.mask })
      : undefined;
  const recordsCalls = calls !== undefined;
  const parts = { run, now: clock.now, mask: logs.mask, containers: prepared.settings, recordsCalls };
  const outside = target.system?.stubs && createOutside({ ...options, ...parts });
  const boundary = createBoundary({ ...options, ...parts });
  const clientPorts = createClientPorts(run, needsRelays(options));
  const shared = { run, engine, labels, outside, boundary, http, clientPorts, disks, ...ofProgram };
  let agent: AgentLink | undefined;
  let containers: readonly ContainerNode[] = [];
  const stopCatching = catchClientErrors(options, clock, logs.mask);
  const close = async (): Promise<void> => {
    if (clock.isOver()) return;
    clock.end();
    http.destroy();
    program?.close();
    await tearDown({ ...options, ...shared, logs }, agent, containers).finally(stopCatching);
  };

  try {
    const started = await startUp({
      ...options,
      ...shared,
      ...(program && { target: withPlainStatus(target, ofProgram) }),
      apiVersion,
      prepared,
      phases,
      entry,
      progress,
      logOf,
      listener: program?.extend(listener) ?? listener,
      isOver: clock.isOver,
      onNetwork: calls?.start,
      onRunning: program?.connect,
      onAgent(link) {
        agent = link;
        selfChecks?.useAgent(link);
      },
    });
    const { nodes } = started;
    containers = [...nodes, ...started.helpers];
    const connect = connectionsTo(options, started, clock, http, shared);
    const connection: World['connection'] = (process, node) =>
      logs.traced({ ...connect(process, node), ...defined({ stubs: outside?.stubs }) });
    const setUp = (): Promise<void> => prepareTarget(options, connection, clientPorts);
    const tracedStore = options.tracesStore ? createTracedStore(options, started, clock, setUp) : undefined;
    if (tracedStore === undefined) {
      await setUp();
      if (disks && isSystem(target)) await syncDataFolders(started.agent, nodes);
    }
    phases.end('setup');
    await watchLinks(started);
    const spared = await createSparedFiles(options, started, clock);
    await calls?.begin();
    clock.begin(await measureEngineOffset(started.agent));
    phases.end('fault agent');
    options.onTimed?.('started', phases);
    recordStart(options, started);
    // Steps aim their faults at moments, so they cannot wait for probes.
    const laterProbes: Promise<Evidence>[] | undefined = options.laterNemeses && [];
    const cluster = createCluster({
      target: withPlainStatus(target, ofProgram),
      variant,
      roles,
      recorder,
      ...shared,
      now: clock.now,
      acted: clock.act,
      closed: clock.isOver,
      agent: malfunctions.watching(started.agent),
      malfunctions,
      spared,
      lines: logs.lines,
      laterProbes,
      isBehind: prepared.isBehind,
      resources: prepared.resources,
      ...containerParts(started),
    });
    const withCalls = { ...cluster, ...defined({ calls: calls?.callsOf(cluster) }) };
    return {
      kind: 'docker',
      runId: run,
      ...defined({ tracedStore }),
      cluster: started.tasks.exemptIn(outside?.stubs.addTo(withCalls) ?? withCalls),
      now: clock.now,
      at: clock.at,
      connection,
      async run(finished) {
        const failure = (): HarnessError | undefined =>
          started.agent.failure() ?? outside?.failure() ?? program?.failure() ?? logs.failure();
        const until = (isDone: () => boolean): Promise<void> => clock.until(() => isDone() || failure() !== undefined);
        await until(finished);
        if (program !== undefined) await until(program.channel.awaitLate());
        const error = failure() ?? outside?.distrust();
        if (error !== undefined) throw error;
        if (clock.isOver()) return;
        outside?.stubs.finish();
        // If the agent has failed, the history is kept, with a note of that.
        const ofAgent = malfunctions.attempt(Promise.all([spared.record(), selfChecks?.flush()])).catch(() => {});
        await Promise.all([logs.flushNotes(nodes, http), calls?.finish(), ofAgent, ...(laterProbes ?? [])]);
      },
      close,
    };
  } catch (error) {
    await close().catch(() => {});
    throw program?.failure() ?? outside?.failure() ?? outside?.distrust() ?? startupError(target.name, error);
  }
}

/** Nothing tells to which of a thread's runs an uncaught error belongs, so it counts for all. Returns how to stop that. */
function catchClientErrors(options: WorldOptions, clock: RunClock, mask: (text: string) => string): () => void {
  if (!isSystem(options.target)) return () => {};
  const note = noteClientErrors(options, clock.now, mask);
  // The removal of the containers breaks connections too.
  return catchErrors({ claim: () => false, fail: (error) => clock.isOver() || note(error) });
}

interface TearDown extends Pick<DockerOptions, 'keep' | 'progress' | 'onTimed'> {
  readonly engine: Engine;
  readonly run: string;
  readonly clientPorts: ClientPorts;
  readonly logs: LogCollector;
}

async function tearDown(
  { engine, run, clientPorts, logs, keep = false, progress, onTimed }: TearDown,
  agent: AgentLink | undefined,
  containers: readonly ContainerNode[],
): Promise<void> {
  const stop = createPhases();
  const warning = setTimeout(() => progress?.(stuckRemoval.text), stuckRemoval.afterMs).unref();
  try {
    await clientPorts.releaseClients();
    await logs.saveTrace(containers);
    stop.end('trace');
    if (keep) {
      for (const node of containers) node.detach();
      await agent?.release();
    } else await agent?.finish();
  } finally {
    clientPorts.close();
    if (!keep) await removeAll(engine, run);
    clearTimeout(warning);
    logs.close();
  }
  stop.end('removal');
  onTimed?.('stopped', stop);
}

function containerParts({
  nodes,
  helpers,
  abilities,
  mainPort,
}: Started): Pick<ClusterParts, 'nodes' | 'helpers' | 'abilities' | 'portOf' | 'folderOf'> {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  return {
    nodes: byId,
    helpers,
    abilities,
    portOf: mainPort,
    folderOf: (id) => byId.get(id)?.setting.dataFolder ?? '',
  };
}

function recordStart({ recorder }: WorldOptions, { nodes, proof }: Started): void {
  for (const { id: node } of nodes) recorder.event({ at: 0, node, kind: 'started' });
  if (proof !== undefined && nodes[0] !== undefined) {
    recorder.event({ at: 0, node: nodes[0].id, kind: 'note', name: assembledNote, data: proof });
  }
}

async function prepareTarget(
  { target, roles, recorder }: WorldOptions,
  connect: World['connection'],
  { asClient }: ClientPorts,
): Promise<void> {
  const clientNode = Object.keys(roles).find(
    (id) => target.clientRole === undefined || roles[id] === target.clientRole,
  );
  if (clientNode === undefined || target.prepare === undefined) return;
  await asClient('anywhere', () => target.prepare?.(connect(0, clientNode), recorder.header.workload));
}

const startupError = (target: string, cause: unknown): HarnessError =>
  cause instanceof HarnessError
    ? cause
    : new HarnessError({
        code: statusOf(cause) === 404 ? 'missing' : 'broken',
        message: `The containers of \`${target}\` did not come up (${reasonOf(cause)}).`,
        hint: 'If that names a setting of a container, correct it. Otherwise run `pitchpole doctor` to see what this machine supports.',
        cause,
      });

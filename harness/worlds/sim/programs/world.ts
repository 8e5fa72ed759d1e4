/**
 * The simulator's world for a real system: unmodified programs run in place of its containers. Runs are recorded as in
 * `harness/worlds/docker/world.ts`, so the same tests, checkers and reports apply.
 */

import { describeUnsimulated } from '#harness/core/faults/malfunction';
import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import { closedAddress } from '#harness/core/model/stack/closed-address';
import { assembledNote, type NodeId } from '#harness/core/model/types';
import type { World, WorldOptions } from '#harness/core/model/world';
import { SelfCheckCollector } from '#harness/core/self-checks/collector';
import { defined } from '#harness/core/util/defined';
import { assert, HarnessError, Refusal, SimulationGap } from '#harness/core/util/errors';
import { noteClientErrors } from '../../common/client-errors.ts';
import { checkStartOrder } from '../../common/helpers.ts';
import { checkAlive, startAll, untilAssembled } from '../../common/start-up/start-up.ts';
import type { StubServer } from '../../common/stubs/server.ts';
import { createTasks, type Tasks } from '../../common/tasks.ts';
import { startJitterDefault } from '../options.ts';
import { recordCalls } from './cluster/calls.ts';
import { createCaveats } from './cluster/caveats.ts';
import { connectClientProgram } from './cluster/client-program.ts';
import { type Clients, createClients } from './cluster/clients.ts';
import { createCluster } from './cluster/cluster.ts';
import { createLogs } from './cluster/logs.ts';
import { syncDisk } from './cluster/process-faults.ts';
import { createService, type Service, type ServiceParts } from './cluster/service.ts';
import { stoppedRunOf } from './cluster/stop.ts';
import { serveStubs } from './cluster/stubs.ts';
import type { Deployment } from './deployment.ts';
import { createKernel, type KernelOptions } from './kernel.ts';
import { drawStalls } from './stalls.ts';

export interface ProgramWorld extends World {
  hash(): string;
}

const hostClock = { driftPpm: 0, tickChance: 0.3 };
const prepareTimeout = seconds(600);

/**
 * Starts the programs and runs `Target.prepare`. The run's clock is then 0. The world owns the deployment's programs,
 * and closes them even if start-up fails.
 *
 * @throws HarnessError if a program does not come up
 */
export async function createProgramWorld(
  options: WorldOptions & KernelOptions,
  deployment: Deployment,
): Promise<ProgramWorld> {
  const { target, roles, recorder, fork, stop } = options;
  const deployed = Object.entries(deployment.programs);
  const missing = Object.keys(roles).find((id) => !Object.hasOwn(deployment.programs, id));
  assert(missing === undefined, `${target.name} has no program for ${missing}`);
  const clock = { ...options.clock, ...(options.hasHostClocks && hostClock) };
  const kernel = createKernel({ ...options, clock }, deployed.length + 1);
  const { scheduler, loop } = kernel;
  const clients = createClients(kernel, deployment.clients);
  const { watchEvents } = options;
  const [clockTrap, ...otherTraps] = deployed.map(([, { program }]) => program.clockTrap);
  // A stop may start a debugger.
  if (stop === undefined && !otherTraps.includes(undefined)) loop.clockTrap = clockTrap;
  const watched = {
    now: clients.now,
    sinceBoot: () => scheduler.now,
    soFar: recorder.soFar,
    realMs: loop.clockTrap?.realMs,
  };
  loop.watch = watchEvents && ((node, number) => watchEvents(node, number, watched));
  const logs = createLogs(options, deployment, clients);
  const noteClientError = noteClientErrors(options, clients.now, logs.mask);
  clients.host.onEscaped = (error) => (error instanceof HarnessError ? loop.fail(error) : noteClientError(error));
  const tasks = createTasks(options);
  const caveats = createCaveats(options, clients, logs);
  const selfChecks = new SelfCheckCollector({
    mask: logs.mask,
    note: (node, name, data) => recorder.event({ at: clients.now(), node, kind: 'note', name, data }),
  });
  const clientProgram = connectClientProgram(options, deployment, clients, logs);
  if (clientProgram !== undefined) deployment.onClientProgram?.(clientProgram);
  const parts = { ...options, clients, logs, tasks, caveats, selfChecks, clientProgram };
  const services = deployed.map(([id, program]) => createService(id, program, parts));
  // Decoding calls is slow and does not change the run, so it is left to the runs that are shown or that trap calls.
  const needsCalls = options.messages && target.system?.recordCalls === true;
  const calls = needsCalls ? recordCalls(clients, recorder, logs.mask) : undefined;
  const connect = connectionsTo(options, deployment, services, parts);
  let stubs: StubServer | undefined;
  const connection: World['connection'] = (process, node) => ({ ...connect(process, node), ...defined({ stubs }) });

  let closed: Promise<void> | undefined;
  const close = (): Promise<void> => {
    calls?.discard();
    closed ??= kernel.close().finally(logs.close);
    return closed;
  };
  const interrupt = (): void => {
    const message = `The run was interrupted before \`${target.name}\` was ready.`;
    loop.fail(new HarnessError({ code: 'interrupted', message, hint: 'Run it again.' }));
  };
  let proof: string | undefined;
  try {
    options.signal?.addEventListener('abort', interrupt);
    stubs =
      target.system?.stubs && serveStubs({ ...options, recordsCalls: needsCalls, mask: logs.mask }, services, clients);
    proof = await clients.complete(() => boot(options, { services, clients, tasks }, connection));
  } catch (error) {
    await close().catch(() => {});
    throw withUnsimulated(error, options);
  } finally {
    options.signal?.removeEventListener('abort', interrupt);
  }

  for (const { host } of services) syncDisk(host);
  clients.begin();
  kernel.internet.resetCounts();
  for (const { id, host } of services)
    if (!host.isClient) host.stalls = drawStalls(kernel.random.split(`stalls:${id}`));
  if (fork !== undefined) scheduler.at(scheduler.now + fork.at, kernel.fork, fork.salt);
  if (stop !== undefined) {
    const hosts = services.map(({ host }) => host);
    scheduler.at(scheduler.now + stop.at, () => stop.look(stoppedRunOf(options, hosts, stop.at)), undefined);
  }
  const cluster = createCluster(options, services, clients, deployment);
  for (const { id: node, host, isHelper } of services) {
    if (!isHelper && host.up()) recorder.event({ at: 0, node, kind: 'started' });
  }
  if (proof !== undefined) {
    recorder.event({ at: 0, node: cluster.nodes[0] ?? '', kind: 'note', name: assembledNote, data: proof });
  }
  const withCalls = { ...cluster, ...defined({ calls: calls?.callsOf(cluster) }) };
  let hashed = 0;
  return {
    kind: 'sim',
    cluster: tasks.exemptIn(stubs?.addTo(withCalls) ?? withCalls),
    now: clients.now,
    at: (time, action) => clients.after(time - clients.now(), action),
    connection,
    async run(finished) {
      await loop.run(finished).catch((error: unknown) => Promise.reject(withUnsimulated(error, options)));
      if (clientProgram !== undefined) await loop.run(clientProgram.awaitLate());
      caveats.record();
      selfChecks?.flush();
      calls?.finish();
      stubs?.finish();
    },
    hash() {
      const { operations } = recorder.soFar();
      for (; options.runsLinuxPrograms && hashed < operations.length; hashed++)
        kernel.journal.completed(clients.host, hashed, JSON.stringify(operations[hashed]?.completion));
      return kernel.fingerprint.hex();
    },
    programEvents: () => loop.events,
    close,
  };
}

/** Turns a failed start into a `SimulationGap` if a program has asked for something that the simulator lacks. */
function withUnsimulated(error: unknown, { recorder }: WorldOptions): unknown {
  const gaps = describeUnsimulated(recorder.soFar());
  if (
    gaps === undefined ||
    !(error instanceof HarnessError) ||
    error instanceof Refusal ||
    error.code === 'interrupted'
  )
    return error;
  return new SimulationGap(`The run could not go on, and ${gaps}. ${error.message}`);
}

/** Returns the evidence that the nodes have formed a cluster, if the system gives any. */
async function boot(
  options: WorldOptions & KernelOptions,
  { services, clients, tasks }: { services: readonly Service[]; clients: Clients; tasks: Tasks },
  connection: World['connection'],
): Promise<string | undefined> {
  const { target, variant, recorder, startJitter = startJitterDefault } = options;
  checkStartOrder(target.name, new Map(services.map(({ id, setting }) => [id, setting.after ?? []])));
  const { kernel } = clients.host;
  const clock = { ...clients, isSimulated: true, now: () => kernel.scheduler.now };
  const parts = { target, variant, tasks, clock, workWatch: kernel.workWatch };
  const random = kernel.random.split('start');
  const afterJitter = (service: Service) => clients.sleep(random.unit() * startJitter).then(() => service);
  await startAll(parts, new Map(services.map((service) => [service.id, afterJitter(service)])));
  const proof = await untilAssembled(parts, services);
  const first = services.find(({ isBehind }) => !isBehind);
  if (first !== undefined && target.prepare !== undefined) {
    const prepared = target.prepare(connection(0, first.id), recorder.header.workload).then(() => true);
    if ((await clients.within(prepareTimeout, prepared)) === undefined) {
      throw new HarnessError({
        code: 'broken',
        message: `The setup of \`${target.name}\` did not finish within ${formatDuration(prepareTimeout)} of simulated time.`,
        hint: 'Check what it waits for. In the simulator it cannot wait for real I/O.',
      });
    }
  }
  await checkAlive(parts, services);
  return proof;
}

function connectionsTo(
  { roles, secrets }: WorldOptions,
  { adaptConnection = (connection) => connection }: Deployment,
  services: readonly Service[],
  { clients, logs, clientProgram }: ServiceParts,
): World['connection'] {
  const nodes = Object.keys(roles);
  const { random } = clients.host.kernel;
  const stack = {
    containers: new Map(services.map(({ id, setting }) => [id, { image: '', ...setting }])),
    learnSecret: (value: string) => secrets?.learn(value),
    ...defined({ clientProgram }),
  };
  /** A program by its name, or all that have the name as an alias, such as the replicas of a service. */
  const servicesNamed = (name: NodeId): readonly Service[] => {
    const exact = services.filter(({ id }) => id === name);
    return exact.length > 0 ? exact : services.filter(({ setting }) => setting.aliases?.includes(name));
  };
  return (process, node) =>
    adaptConnection({
      process,
      node,
      nodes,
      stack,
      random: random.split(`client:${process}`),
      now: clients.now,
      after: clients.after,
      request: (to, _body, _timeout, done) =>
        clients.after(1_000_000, () => done({ kind: 'refused', reason: `${to} is a program, not a mechanism's node` })),
      address(to, port) {
        const running = servicesNamed(to).filter(({ host }) => host.up());
        return running[process % running.length]?.addressOf(port) ?? closedAddress;
      },
      traceRequests: () => logs.requestsOf(process),
    });
}

/** Starts the programs of a run in dependency order, and waits until they are ready. It runs in the clients' process. */
import { formatDuration } from '../../../core/measure/format.ts';
import { milliseconds, seconds } from '../../../core/model/define.ts';
import type { Nanos, NodeId } from '../../../core/model/types.ts';
import type { WorldOptions } from '../../../core/model/world.ts';
import { errorMessage, HarnessError } from '../../../core/util/errors.ts';
import { checkStartOrder, helperExitError } from '../../../system/helpers.ts';
import { misplaced, type StartupProblem } from '../../../system/wrong-port.ts';
import { type SimOptions, startJitterDefault } from '../../options.ts';
import type { Clients } from './clients.ts';
import type { Logs } from './logs.ts';
import type { Service } from './service.ts';

/** In simulated time, and as on containers. */
const readyTimeout = seconds(120);
const checkTimeout = seconds(5);

export interface StartUp extends Pick<WorldOptions, 'target' | 'variant'>, Pick<SimOptions, 'startJitter'> {
  readonly services: readonly Service[];
  readonly clients: Clients;
  readonly logs: Logs;
}

/** The pause between two polls, which grows so that a slow start takes few of them. */
export const pollInterval = (waited: Nanos): Nanos =>
  Math.min(milliseconds(500), Math.max(milliseconds(10), waited / 10));

/** @throws HarnessError if a program exits, listens on the wrong port or does not become ready */
export async function startAll(parts: StartUp): Promise<void> {
  const { target, services, clients, startJitter = startJitterDefault } = parts;
  checkStartOrder(target.name, new Map(services.map(({ id, settings }) => [id, settings.after ?? []])));
  const random = clients.host.kernel.random.split('start');
  const byId = new Map(services.map((service) => [service.id, service]));
  const starts = new Map<NodeId, Promise<unknown>>();
  const start = async ({ id, host, settings }: Service): Promise<void> => {
    await clients.sleep(random.unit() * startJitter);
    for (const name of settings.after ?? []) {
      await starts.get(name);
      const condition = settings.conditions?.[name];
      if (condition !== 'started') await untilReady(byId.get(name) as Service, parts, condition);
    }
    await clients.act(`start ${id}`, () => host.restart());
  };
  for (const service of services) starts.set(service.id, start(service));
  await Promise.all(services.map((service) => starts.get(service.id)?.then(() => untilReady(service, parts))));
}

async function untilReady(service: Service, parts: StartUp, condition?: 'healthy'): Promise<void> {
  const { target, clients } = parts;
  const { id, settings, host } = service;
  const { scheduler } = host.kernel;
  const began = scheduler.now;
  const isJob = service.isHelper && settings.once === true;
  let reason = 'it has not finished';
  for (; scheduler.now - began < readyTimeout; await clients.sleep(pollInterval(scheduler.now - began))) {
    if (!service.isAlive()) {
      if (service.hasFinished()) return;
      if (isJob) throw helperExitError(target.name, id, `with code ${service.exitCode()}`, service.lastOutput());
      throw exitedError(service, parts);
    }
    if (isJob) continue;
    const state = await readinessOf(service, parts, condition);
    if (state === true) return;
    reason = state;
    service.dropUnusedPort();
  }
  if (host.incarnation() > 1) reason = `it keeps exiting and being restarted, last with code ${service.exitCode()}`;
  const [mainPort, ...otherPorts] = settings.ports;
  const open = host.tcpPorts.list().filter(({ port }) => !otherPorts.includes(port));
  throw startupError(
    service,
    parts,
    (mainPort === undefined ? undefined : misplaced(open, mainPort)) ?? {
      code: 'broken',
      reason: `it is not ready after ${formatDuration(readyTimeout)} of simulated time: ${reason}`,
      hint: 'Check its entry file, its environment and the `ready` hook.',
    },
  );
}

/** Returns true, or the reason why the program is not ready. */
async function readinessOf(service: Service, { target, clients }: StartUp, condition?: 'healthy') {
  const hook = service.isBehind || condition === 'healthy' ? undefined : target.system?.ready;
  const name = hook === undefined ? 'its health check' : '`ready`';
  try {
    const isReady = await clients.within(checkTimeout, hook?.(service.address()) ?? service.isHealthy());
    if (isReady === undefined) return `${name} timed out`;
    if (isReady && service.host.up()) return true;
    return service.host.tcpPorts.list().length === 0 ? 'it listens on no port' : `${name} does not pass`;
  } catch (error) {
    return `${name} failed with “${errorMessage(error)}”`;
  }
}

/** Returns the evidence from the system's `assemble` hook, or undefined if it has none. */
export async function untilAssembled(parts: StartUp): Promise<string | undefined> {
  const { target, variant, services, clients } = parts;
  if (target.system?.assemble === undefined) return undefined;
  const reachable = services.filter(({ isHelper, settings }) => !isHelper && settings.ports.length > 0);
  const addresses = Object.fromEntries(reachable.map((node) => [node.id, node.address()]));
  const { scheduler } = clients.host.kernel;
  let reason = '`assemble` has not confirmed it';
  for (const began = scheduler.now; scheduler.now - began < readyTimeout; await clients.sleep(milliseconds(100))) {
    try {
      const proof = await clients.within(2 * checkTimeout, target.system.assemble(addresses, variant));
      if (proof !== undefined) return proof;
    } catch (error) {
      reason = errorMessage(error);
    }
    checkAlive(parts);
  }
  throw new HarnessError({
    code: 'broken',
    message: `The nodes of \`${target.name}\` are ready but did not form a cluster in the simulator (${reason}).`,
    hint: 'Check their logs, which are stored next to the run’s history.',
  });
}

/** @throws HarnessError if a program that must stay up has exited */
export function checkAlive(parts: StartUp): void {
  const dead = parts.services.find((service) => !service.isAlive() && !service.hasFinished());
  if (dead !== undefined) throw exitedError(dead, parts);
}

const exitedError = (service: Service, parts: StartUp): HarnessError =>
  startupError(service, parts, {
    code: 'broken',
    reason: `it exited with code ${service.exitCode()} during startup`,
    hint: `Check the entry file, the arguments and the environment of \`${service.host.program.description}\`.`,
  });

function startupError(service: Service, { target, logs }: StartUp, problem: StartupProblem): HarnessError {
  const lastOutput = service.lastOutput();
  const log = logs.pathOf(service.id);
  const outputNote = lastOutput === '' ? '' : `; its last output: ${lastOutput}`;
  return new HarnessError({
    code: problem.code,
    message: `\`${target.name}\` did not come up in the simulator (${problem.reason.replace(/^it/, service.id)}${outputNote}).`,
    hint: `${problem.hint}${log === undefined || lastOutput === '' ? '' : ` Its log is ${log}`}`,
  });
}

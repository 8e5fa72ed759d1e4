/** A program in place of a container: its restart policy, its readiness, and what the history records of its life. */
import { constants } from 'node:os';
import type { NodeId } from '../../../core/model/types.ts';
import type { WorldOptions } from '../../../core/model/world.ts';
import { errorMessage } from '../../../core/util/errors.ts';
import { helperExitError, mayFinish } from '../../../system/helpers.ts';
import { lastOutputOf, recentLineCount } from '../../../system/last-output.ts';
import { createRestartPolicy, policyOf } from '../../../system/restart-policy.ts';
import type { Tasks } from '../../../system/tasks.ts';
import { portPatienceMs } from '../../../system/wrong-port.ts';
import type { DeployedProgram, ProgramSettings } from '../deployment.ts';
import type { ProgramHost } from '../host.ts';
import type { Clients } from './clients.ts';
import type { Logs } from './logs.ts';

export interface Service {
  readonly id: NodeId;
  readonly host: ProgramHost;
  readonly settings: ProgramSettings;
  readonly isHelper: boolean;
  /** Whether clients send it no requests. `System.ready` and `System.inspect` then do not apply to it. */
  readonly isBehind: boolean;
  /** `ip:port`. Default for `port`: the first of its settings. */
  address(port?: number): string;
  /** Whether it runs, or its restart policy will bring it back. */
  isAlive(): boolean;
  /** The code of the last exit that no fault caused. */
  exitCode(): number | undefined;
  /** The log line that best explains the last exit, or an empty string. */
  lastOutput(): string;
  /** Whether its health check passes, or else whether it listens on its first port. */
  isHealthy(): boolean | Promise<boolean>;
  /** Whether it is a job or a one-off task that has succeeded. */
  hasFinished(): boolean;
  /** For start-up. If its first port is optional and has stayed closed for too long, `isHealthy` stops requiring that one. */
  dropUnusedPort(): void;
}

export interface ServiceParts extends Pick<WorldOptions, 'target' | 'roles' | 'recorder'> {
  readonly clients: Clients;
  readonly logs: Logs;
  readonly tasks: Tasks;
}

export function createService(id: NodeId, deployed: DeployedProgram, parts: ServiceParts): Service {
  const { program, settings } = deployed;
  const { target, roles, recorder, clients, logs, tasks } = parts;
  const { kernel } = clients.host;
  const { scheduler } = kernel;
  const isHelper = !Object.hasOwn(roles, id);
  const restartDelayMs = createRestartPolicy(policyOf(settings));
  let recentLines: string[] = [];
  let startedAt = 0;
  let exitCode: number | undefined;
  /** The incarnation that the restart policy is about to replace. */
  let restarting: number | undefined;
  const lastOutput = (): string => logs.mask(lastOutputOf(recentLines));

  const exited = (status: number | string, error: unknown): void => {
    const code = codeOf(status);
    exitCode = code;
    if (error !== undefined && recentLines.length === 0) recentLines.push(errorMessage(error));
    const delayMs = restartDelayMs(code, (scheduler.now - startedAt) / 1e6);
    const restarts = delayMs !== undefined;
    if (restarts) {
      restarting = host.incarnation();
      scheduler.at(scheduler.now + delayMs * 1e6, restart, restarting);
    }
    if (tasks.exited(id, settings, { code, restarts })) return;
    // Start-up reports its own failures, and restarting until a dependency is up is part of a normal start.
    if (!clients.hasBegun()) return;
    if (!isHelper) {
      const name = lastOutput() || 'the process exited without output';
      const data = restarts ? { data: { restartedAfterCode: code } } : {};
      recorder.event({ at: clients.now(), node: id, kind: 'crashed', name, ...data });
    } else if (!restarts && !(code === 0 && mayFinish(settings))) {
      kernel.loop.fail(helperExitError(target.name, id, 'unexpectedly', lastOutput()));
    }
  };
  const restart = (incarnation: number): void => {
    if (incarnation !== host.incarnation()) return;
    restarting = undefined;
    host.restart();
  };

  const host = kernel.addHost({
    id,
    program,
    aliases: [...(settings.aliases ?? []), ...(settings.hostname === undefined ? [] : [settings.hostname])],
    observer: {
      exited,
      printed(_, line) {
        if (recentLines.push(line) > recentLineCount) recentLines.shift();
        logs.write(id, line);
      },
      changed(kind) {
        if (kind === 'started') [recentLines, startedAt] = [[], scheduler.now];
        // Clients get no faults, so they must not be left with half-open connections.
        if (kind === 'power-cut') {
          for (const socket of clients.host.sockets()) if (socket.peer.host === host) socket.wasReset();
        }
        if (clients.hasBegun() && !isHelper) recorder.event({ at: clients.now(), node: id, kind });
      },
    },
  });
  const [mainPort] = settings.ports;
  const address = (port = mainPort ?? 0): string => `${host.address}:${port}`;
  const isBehind = isHelper || (target.clientRole !== undefined && roles[id] !== target.clientRole);
  const isOpen = (port: number): boolean => host.tcpPorts.find({ address: host.address, port }) !== undefined;
  let requiredPort = mainPort;
  return {
    id,
    host,
    settings,
    isHelper,
    isBehind,
    address,
    isAlive: () => host.up() || restarting === host.incarnation(),
    exitCode: () => exitCode,
    lastOutput,
    isHealthy() {
      if (!host.up()) return false;
      if (deployed.isHealthy !== undefined) return deployed.isHealthy(address());
      return requiredPort === undefined || isOpen(requiredPort);
    },
    hasFinished: () => (isHelper ? mayFinish(settings) && exitCode === 0 : tasks.hasFinished(id)),
    dropUnusedPort() {
      if (!isBehind || settings.dockerDefaults !== true || !host.up()) return;
      const open = settings.ports.find(isOpen);
      if ((scheduler.now - startedAt) / 1e6 > portPatienceMs(settings.ports, open !== undefined)) requiredPort = open;
    },
  };
}

/** As a shell or Docker reports it. */
const codeOf = (status: number | string): number =>
  typeof status === 'number' ? status : 128 + (constants.signals[status as NodeJS.Signals] ?? 0);

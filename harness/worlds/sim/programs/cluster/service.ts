/** A program in place of a container: its restart policy, its readiness, and what the history records of its life. */

import { StringDecoder } from 'node:string_decoder';
import { inspect } from 'node:util';
import type { ProgramChannel } from '#harness/core/client-program/channel';
import { clientProgramId } from '#harness/core/client-program/model';
import { stubsName } from '#harness/core/exemptions/fatal-exits';
import { unsimulatedNote } from '#harness/core/faults/malfunction';
import { type NodeId, substitutionNote } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import type { SelfCheckCollector } from '#harness/core/self-checks/collector';
import { memoryLimitOf } from '#harness/worlds/common/container-memory';
import { crashWhileStopping, exitEventOf, forcedStop, processCrashOf } from '#harness/worlds/common/exit-event';
import { helperExitError, mayExitWith } from '#harness/worlds/common/helpers';
import { RecentOutput } from '#harness/worlds/common/last-output';
import { createRestartPolicy, policyOf } from '#harness/worlds/common/restart-policy';
import type { StartingNode } from '#harness/worlds/common/start-up/model';
import type { Tasks } from '#harness/worlds/common/tasks';
import type { DeployedProgram, ProgramSettings } from '../deployment.ts';
import type { ProgramHost } from '../host.ts';
import { limitsFor } from '../limits.ts';
import { addressOf as addressForClients } from '../network/internet.ts';
import { signalNumber } from '../signals.ts';
import type { Caveats } from './caveats.ts';
import type { Clients } from './clients.ts';
import type { Logs } from './logs.ts';

export interface Service extends StartingNode {
  readonly host: ProgramHost;
  readonly setting: ProgramSettings;
  noteForcedStop(): void;
  /** `ip:port`. Default for `port`: the first of its settings. */
  addressOf(port?: number): string;
}

export interface ServiceParts extends Pick<WorldOptions, 'target' | 'roles' | 'recorder'> {
  readonly clients: Clients;
  readonly logs: Logs;
  readonly tasks: Tasks;
  readonly caveats: Caveats;
  readonly selfChecks: SelfCheckCollector | undefined;
  readonly clientProgram: ProgramChannel | undefined;
}

/** A program may start another one under a new name each time. */
const maxSubstitutions = 50;

export function createService(id: NodeId, deployed: DeployedProgram, parts: ServiceParts): Service {
  const { program, settings } = deployed;
  const { target, roles, recorder, clients, logs, tasks, caveats, selfChecks } = parts;
  const channel = id === clientProgramId ? parts.clientProgram : undefined;
  const { kernel } = clients.host;
  const { scheduler } = kernel;
  const isHelper = !Object.hasOwn(roles, id);
  const restartDelayMs = createRestartPolicy(policyOf(settings));
  const substitutions = new Set<string>();
  let recent = new RecentOutput();
  let assertionText = new StringDecoder();
  let lines = 0;
  let startedAt = 0;
  let exitCode: number | undefined;
  /** The incarnation that the restart policy is about to replace. */
  let restarting: number | undefined;
  const lastOutput = (): string => logs.mask(recent.summary());

  const exited = (status: number | string, error: unknown): void => {
    const code = codeOf(status);
    exitCode = code;
    channel?.exited(code);
    // A handler may have logged the error in a form of its own, or not at all.
    if (error !== undefined) recent = outputOf(error);
    const delayMs = restartDelayMs(code, (scheduler.now - startedAt) / 1e6);
    const restarts = delayMs !== undefined;
    if (restarts) {
      restarting = host.incarnation();
      scheduler.at(scheduler.now + delayMs * 1e6, restart, restarting);
    }
    if (tasks.exited(id, settings, { code, restarts })) return;
    const isStartingUp = !clients.hasBegun();
    if (!isHelper) {
      const isUncaught = program.reportsUncaught ? error !== undefined : recent.endsWithError(scheduler.now / 1e6);
      const exit = { code, lastOutput: lastOutput(), restarts, isStartingUp, isUncaught };
      const event = exitEventOf({ ...exit, crashFunction: recent.crashFunction(), talksTo: partners() });
      recorder.event({ at: clients.now(), node: id, ...event });
    } else if (!isStartingUp && !restarts && !mayExitWith(code, settings)) {
      kernel.loop.fail(helperExitError(target.name, id, 'unexpectedly', lastOutput()));
    }
  };
  const partners = (): NodeId[] =>
    kernel.internet
      .partnersOf(host, (other) => other === clients.host || other.isClient)
      .map((other) => (other === clients.host ? stubsName : other.id));
  const restart = (incarnation: number): void => {
    if (incarnation !== host.incarnation()) return;
    restarting = undefined;
    host.restart();
  };

  const noteOnce = (name: string, text: string): void => {
    if (substitutions.has(text) || (name === substitutionNote && substitutions.size >= maxSubstitutions)) return;
    substitutions.add(text);
    recorder.event({ at: clients.now(), node: id, kind: 'note', name, data: logs.mask(text) });
  };

  const host = kernel.addHost({
    id,
    program,
    aliases: [...(settings.aliases ?? []), ...(settings.hostname === undefined ? [] : [settings.hostname])],
    limits: { ...limitsFor(memoryLimitOf(settings)), isSetByUser: settings.memory !== undefined },
    observer: {
      exited,
      exitedOnRequest(status) {
        const crash = crashWhileStopping(codeOf(status), lastOutput(), recent.crashFunction());
        if (crash !== undefined && !isHelper) recorder.event({ at: clients.now(), node: id, ...crash });
      },
      processCrashed(name, signal) {
        if (isHelper) return;
        const exit = { code: 128 + signal, lastOutput: lastOutput(), isStartingUp: !clients.hasBegun() };
        recorder.event({ at: clients.now(), node: id, ...processCrashOf(name, exit) });
      },
      printed(_, line) {
        recent.add(line, scheduler.now / 1e6);
        lines++;
        logs.write(id, line);
        if (channel === undefined) selfChecks?.logged(id, line);
        else channel.logged(line);
      },
      wroteAssertions: (bytes) => selfChecks?.wrote(id, assertionText.write(Buffer.from(bytes))),
      substituted: (text) => noteOnce(substitutionNote, text),
      readSpared: (path) => caveats.readSpared(id, path),
      lacked(what) {
        noteOnce(unsimulatedNote, what);
        caveats.lacked(id, what);
        noteOnce(substitutionNote, `${what} was not available`);
      },
      changed(kind) {
        if (kind === 'started') {
          [recent, assertionText, startedAt] = [new RecentOutput(), new StringDecoder(), scheduler.now];
          selfChecks?.endOutput(id);
          selfChecks?.endFile(id);
        }
        // Clients get no faults, so they must not be left with half-open connections.
        if (kind === 'power-cut') {
          for (const socket of clients.host.sockets()) if (socket.peer.host === host) socket.wasReset();
        }
        caveats.changed(id, kind);
        if (clients.hasBegun() && !isHelper) recorder.event({ at: clients.now(), node: id, kind });
      },
    },
  });
  host.isClient = channel !== undefined;
  const [mainPort] = settings.ports;
  const addressOf = (port = mainPort ?? 0): string => `${addressForClients(host.index)}:${port}`;
  return {
    id,
    host,
    setting: settings,
    isHelper,
    isBehind: isHelper || (target.clientRole !== undefined && roles[id] !== target.clientRole),
    log: logs.pathOf(id),
    mainPort,
    start: () => clients.act(`start ${id}`, () => void host.restart()),
    running: () => host.up(),
    alive: () => host.up() || restarting === host.incarnation(),
    incarnation: () => host.incarnation(),
    exitCode: async () => exitCode,
    noteForcedStop: () => recorder.event({ at: clients.now(), node: id, ...forcedStop }),
    lastOutput,
    lines: () => lines,
    addressOf,
    health: async () => deployed.isHealthy && ((await deployed.isHealthy(addressOf())) ? 'healthy' : 'starting'),
    accepts: async (port) => host.tcpPorts.find({ address: host.address, port }) !== undefined,
    listeners: async () => host.tcpPorts.list(),
  };
}

/** What Node.js prints for an uncaught error. */
function outputOf(error: unknown): RecentOutput {
  const output = new RecentOutput();
  const lines = (typeof error === 'string' ? error : inspect(error)).split('\n');
  // The frames of a failed system call are those of the simulator.
  for (const line of 'syscall' in Object(error) ? lines.slice(0, 1) : lines) output.add(line, 0);
  return output;
}

/** As a shell or Docker reports it. */
const codeOf = (status: number | string): number =>
  typeof status === 'number' ? status : 128 + (signalNumber(status) ?? 0);

/**
 * The controller's connection to the fault agent. Starts the agent's container, sends heartbeats, and sends requests
 * over the attached stdin and stdout, because `docker exec` would cost 50 ms per request.
 */

import { createInterface } from 'node:readline';
import { type Duplex, PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { formatDuration } from '../../core/measure/format.ts';
import type { Evidence } from '../../core/model/types.ts';
import { type HarnessError, HostOverload } from '../../core/util/errors.ts';
import { RecentOutput } from '../common/last-output.ts';
import {
  type AgentEvent,
  type AgentReply,
  type AgentRequest,
  agentSocket,
  heartbeatTimeoutMs,
} from './agent/protocol.ts';
import { agentFiles } from './bundle.ts';
import { attachInput } from './engine/attach.ts';
import {
  type Engine,
  engineSocket,
  ignoreIfGone,
  ownerLabel,
  partLabel,
  reasonOf,
  runLabel,
  statusOf,
} from './engine/engine.ts';
import { owner, ownerStatus } from './engine/owner.ts';
import { tarball } from './images/tarball.ts';

export interface AgentLink {
  ask(request: AgentRequest): Promise<AgentReply>;
  /** Sends a request that returns evidence. An error becomes evidence that the request had no effect. */
  prove(request: AgentRequest): Promise<Evidence>;
  /** Resolves to the reason when the agent has ended. */
  readonly exited: Promise<Error>;
  /** Sends a request that gets no reply. */
  tell(request: AgentRequest): void;
  /** Adds a function that receives the agent's events. */
  onEvent(listener: (event: AgentEvent) => void): void;
  /** An error if the controller missed so much heartbeat time that the agent has torn down the run. */
  failure(): HarnessError | undefined;
  /**
   * Heals and removes everything in the run, then the agent itself. Idempotent. If the agent is dead or fails, it is
   * stopped, and its journal and the remaining resources are left for `removeAll`.
   */
  finish(): Promise<void>;
  /** Stops the agent and leaves everything else in place, including the journal for a later cleanup. */
  release(): Promise<void>;
}

export interface AgentOptions {
  readonly engine: Engine;
  readonly run: string;
  readonly image: string;
  /** Gives the agent access to loop devices, which power cuts need. */
  readonly disks: boolean;
}

const heartbeatMs = 1000;
/** An agent that leaves requests unanswered for this many heartbeats is killed, so that callers do not hang. */
const maxUnansweredBeats = 60;

export async function startAgent({ engine, run, image, disks }: AgentOptions): Promise<AgentLink> {
  const container = await engine.createContainer(
    agentContainer({ run, image, disks, socket: await engineSocket(engine) }),
  );
  let stream: Duplex | undefined;
  try {
    await container.putArchive(await tarball(await agentFiles()), { path: '/' });
    stream = await attachInput(container, { readsOutput: true });
    const link = linkTo(container, stream);
    await container.start();
    return link;
  } catch (error) {
    stream?.destroy();
    await ignoreIfGone(container.remove({ force: true, v: true }));
    throw error;
  }
}

function linkTo(container: Docker.Container, stream: Duplex): AgentLink {
  const [out, err] = [new PassThrough(), new PassThrough()];
  container.modem.demuxStream(stream, out, err);

  const pending = new Map<number, { resolve(reply: AgentReply): void; reject(error: Error): void }>();
  let errors = new RecentOutput();
  let dead = false;
  let silentBeats = 0;
  const listeners: ((event: AgentEvent) => void)[] = [];
  const exitError = (): Error => new Error(`the fault agent exited: ${errors.summary() || 'no output'}`);
  const onExit = (): void => {
    dead = true;
    clearInterval(heartbeat);
    for (const { reject } of pending.values()) reject(exitError());
    pending.clear();
  };
  createInterface({ input: err }).on('line', (line) => {
    errors.add(line, performance.now());
  });
  createInterface({ input: out }).on('line', (line) => {
    const reply = JSON.parse(line) as AgentReply | AgentEvent;
    if (!('id' in reply)) {
      for (const listener of listeners) listener(reply);
      return;
    }
    const caller = pending.get(reply.id);
    pending.delete(reply.id);
    silentBeats = 0;
    if (reply.error === undefined) caller?.resolve(reply);
    else caller?.reject(new Error(reply.error));
  });
  const exited = new Promise<Error>((resolve) => {
    for (const event of ['end', 'close', 'error']) stream.on(event, onExit).on(event, () => resolve(exitError()));
  });

  let next = 1;
  const write = (request: AgentRequest): number => {
    const id = next++;
    stream.write(`${JSON.stringify({ id, ...request })}\n`);
    return id;
  };
  let lastBeatAt = performance.now();
  let failure: HarnessError | undefined;
  const heartbeat = setInterval(() => {
    const silentMs = performance.now() - lastBeatAt;
    lastBeatAt += silentMs;
    // Detect the stall before the nodes' exits are reported, because those would look like crashes.
    if (silentMs > heartbeatTimeoutMs) failure ??= overloadError(silentMs);
    if (dead) return;
    write({ do: 'beat' });
    silentBeats = pending.size === 0 ? 0 : silentBeats + 1;
    if (silentBeats !== maxUnansweredBeats) return;
    errors = new RecentOutput();
    errors.add(`no response for ${(maxUnansweredBeats * heartbeatMs) / 1000} s`, performance.now());
    container.kill().catch(() => {});
  }, heartbeatMs);
  heartbeat.unref();

  const ask = (request: AgentRequest): Promise<AgentReply> =>
    new Promise((resolve, reject) => {
      if (dead) reject(exitError());
      else pending.set(write(request), { resolve, reject });
    });
  let finished: Promise<void> | undefined;
  return {
    ask,
    exited,
    tell: (request) => void (dead || write(request)),
    onEvent: (listener) => void listeners.push(listener),
    failure: () => failure,
    prove: (request) =>
      ask(request).then(
        (reply) => reply.evidence ?? { took: false, how: 'the agent returned no evidence' },
        (error: unknown) => ({ took: false, how: reasonOf(error) }),
      ),
    finish() {
      finished ??= (async () => {
        const done = await ask({ do: 'finish' }).then(
          () => true,
          () => false,
        );
        clearInterval(heartbeat);
        stream.end();
        if (done) {
          await ignoreIfGone(container.remove({ force: true, v: true }));
          return;
        }
        // The engine rejects the kill if the agent has already exited.
        await container.kill().catch(() => {});
        await ignoreIfGone(container.wait());
      })();
      return finished;
    },
    async release() {
      clearInterval(heartbeat);
      await ignoreIfGone(container.kill());
    },
  };
}

const overloadError = (silentMs: number): HarnessError =>
  new HostOverload({
    code: 'broken',
    message: `The host is overloaded: pitchpole stalled for ${formatDuration(silentMs * 1e6)}, and its containers were removed.`,
    hint: 'Run it again with fewer other programs running, or at a lower `--rate`.',
  });

/**
 * Cleans up a run whose agent died, by running a replacement agent on the old journal, and resolves when it has
 * finished. The container name allows one replacement at a time: a second caller waits for it, or restarts it if its
 * controller has died.
 */
export async function startReplacement(
  engine: Engine,
  run: string,
  image: string,
  journalFrom?: string,
): Promise<void> {
  const socket = await engineSocket(engine);
  const settings = agentContainer({ run, image, disks: true, socket, orphaned: true, journalFrom });
  const other = engine.getContainer(settings.name);
  let container: typeof other | undefined;
  const deadline = performance.now() + 30_000;
  while (container === undefined) {
    try {
      container = await engine.createContainer(settings);
    } catch (error) {
      if (statusOf(error) !== 409 || performance.now() > deadline) throw error;
      const { State, Config } = await inspectOrStopped(other);
      if (State.Running) return ignoreIfGone(other.wait());
      // Its creator is about to start or remove it, or the name is reserved and the container does not exist yet.
      if (ownerStatus(Config.Labels[ownerLabel] ?? '') !== 'dead') await sleep(100);
      else container = other;
    }
  }
  await container.putArchive(await tarball(await agentFiles()), { path: '/' });
  await container.start();
  // The replacement removes itself, so it may already be gone.
  await ignoreIfGone(container.wait());
  await ignoreIfGone(container.remove({ force: true, v: true }));
}

/** Treats a missing container as one that is not running. */
async function inspectOrStopped(container: Docker.Container) {
  try {
    return await container.inspect();
  } catch (error) {
    if (statusOf(error) !== 404) throw error;
    return { State: { Running: false }, Config: { Labels: {} as Record<string, string> } };
  }
}

function agentContainer({
  run,
  image,
  disks,
  socket,
  orphaned = false,
  journalFrom,
}: Omit<AgentOptions, 'engine'> & { socket: string; orphaned?: boolean; journalFrom?: string | undefined }) {
  return {
    Image: image,
    name: `pitchpole-${run}-${orphaned ? 'replacement' : 'agent'}`,
    Cmd: ['node', '/agent.mjs'],
    Labels: { [runLabel]: run, [partLabel]: 'agent', [ownerLabel]: owner() },
    Env: [`PITCHPOLE_RUN=${run}`, `PITCHPOLE_LABEL=${runLabel}=${run}`, ...(orphaned ? ['PITCHPOLE_ORPHANED=1'] : [])],
    OpenStdin: true,
    // Closes the agent's stdin when the connection breaks, so that it notices a dead controller immediately.
    StdinOnce: true,
    AttachStdin: true,
    Volumes: { '/journal': {} },
    HostConfig: {
      PidMode: 'host',
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      // For namespaces and loop devices, packet filters and capture, process memory, signals, and the files and limits
      // of the node's user. SYS_TIME is never granted.
      CapAdd: [
        ...['SYS_ADMIN', 'SYS_CHROOT', 'NET_ADMIN', 'NET_RAW', 'SYS_PTRACE', 'KILL'],
        ...['DAC_OVERRIDE', 'CHOWN', 'FOWNER', 'FSETID', 'SETUID', 'SETGID'],
      ],
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
      Memory: 256 * 1024 * 1024,
      PidsLimit: 256,
      Binds: [`${socket}:${agentSocket}`, ...(disks ? ['/dev:/dev'] : [])],
      ...(journalFrom === undefined ? {} : { VolumesFrom: [journalFrom] }),
      ...(disks
        ? {
            DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
          }
        : {}),
    },
  };
}

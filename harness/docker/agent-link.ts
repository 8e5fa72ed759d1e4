/**
 * The controller's end of the fault agent: starts its container, keeps its lease alive with a heartbeat, and asks it for
 * faults and cures over its attached stdin and stdout (a round trip, where `docker exec` costs 50 ms).
 */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { Evidence } from '../core/model/types.ts';
import { HarnessError } from '../core/util/errors.ts';
import { type AgentReply, type AgentRequest, mostSilentMs } from './agent/protocol.ts';
import { agentProgram } from './bundle.ts';
import {
  type Engine,
  engineSocket,
  gone,
  ownerLabel,
  partLabel,
  reasonOf,
  runLabel,
  statusOf,
} from './engine/engine.ts';
import { fateOf, owner } from './engine/owner.ts';
import { tarball } from './images/tarball.ts';

export interface AgentLink {
  ask(request: AgentRequest): Promise<AgentReply>;
  /** The same for requests that are answered with evidence; a failure is evidence too: of not having taken effect. */
  prove(request: AgentRequest): Promise<Evidence>;
  /** Why nothing can be said of the run any more: we were silent for so long that the agent has ended it. */
  trouble(): HarnessError | undefined;
  /**
   * Heals and removes everything of the run, then the agent itself. Idempotent. An agent that is dead, or fails at it, has
   * certainly ended afterwards, and leaves the rest with its journal to `removeAll`.
   */
  finish(): Promise<void>;
  /** Ends the agent and leaves the rest as it is, with the journal for whoever cleans up later. */
  release(): Promise<void>;
}

export interface AgentOptions {
  readonly engine: Engine;
  readonly run: string;
  readonly image: string;
  /** Loop devices too: for cutting the power. */
  readonly disks: boolean;
}

const beatMs = 1000;
/** An agent that is asked and says nothing for so many heartbeats is stuck, and is killed: everybody would wait for ever. */
const mostSilentBeats = 60;

export async function startAgent({ engine, run, image, disks }: AgentOptions): Promise<AgentLink> {
  const container = await engine.createContainer(
    agentContainer({ run, image, disks, socket: await engineSocket(engine) }),
  );
  await container.putArchive(tarball([{ name: 'agent.mjs', bytes: await agentProgram() }]), { path: '/' });
  const stream = await container.attach({ stream: true, stdin: true, stdout: true, stderr: true, hijack: true });
  const [out, err] = [new PassThrough(), new PassThrough()];
  engine.modem.demuxStream(stream, out, err);

  const waiting = new Map<number, { resolve(reply: AgentReply): void; reject(error: Error): void }>();
  let last = '';
  let dead = false;
  let silentBeats = 0;
  const death = (): Error => new Error(`the fault agent has ended: ${last || 'it said nothing'}`);
  const die = (): void => {
    dead = true;
    clearInterval(beat);
    for (const { reject } of waiting.values()) reject(death());
    waiting.clear();
  };
  createInterface({ input: err }).on('line', (line) => {
    last = line;
  });
  createInterface({ input: out }).on('line', (line) => {
    const reply = JSON.parse(line) as AgentReply;
    const asker = waiting.get(reply.id);
    waiting.delete(reply.id);
    silentBeats = 0;
    if (reply.error === undefined) asker?.resolve(reply);
    else asker?.reject(new Error(reply.error));
  });
  stream.on('end', die).on('close', die).on('error', die);

  let next = 1;
  const write = (request: AgentRequest): number => {
    const id = next++;
    stream.write(`${JSON.stringify({ id, ...request })}\n`);
    return id;
  };
  let beaten = performance.now();
  let trouble: HarnessError | undefined;
  const beat = setInterval(() => {
    const silentMs = performance.now() - beaten;
    beaten += silentMs;
    // Before anything is heard of the nodes' end, which would look like crashes of theirs.
    if (silentMs > mostSilentMs) trouble ??= tooBusy(silentMs);
    if (dead) return;
    write({ do: 'beat' });
    silentBeats = waiting.size === 0 ? 0 : silentBeats + 1;
    if (silentBeats !== mostSilentBeats) return;
    last = `it had not answered for ${(mostSilentBeats * beatMs) / 1000} s`;
    container.kill().catch(() => {});
  }, beatMs);
  beat.unref();
  await container.start();

  const ask = (request: AgentRequest): Promise<AgentReply> =>
    new Promise((resolve, reject) => {
      if (dead) reject(death());
      else waiting.set(write(request), { resolve, reject });
    });
  let finished: Promise<void> | undefined;
  return {
    ask,
    trouble: () => trouble,
    prove: (request) =>
      ask(request).then(
        (reply) => reply.evidence ?? { took: false, how: 'the agent gave no evidence' },
        (error: unknown) => ({ took: false, how: reasonOf(error) }),
      ),
    finish() {
      finished ??= (async () => {
        const done = await ask({ do: 'finish' }).then(
          () => true,
          () => false,
        );
        clearInterval(beat);
        stream.end();
        if (done) {
          await gone(container.remove({ force: true, v: true }));
          return;
        }
        // It may have ended already, which the engine refuses to repeat.
        await container.kill().catch(() => {});
        await gone(container.wait());
      })();
      return finished;
    },
    async release() {
      clearInterval(beat);
      await gone(container.kill());
    },
  };
}

const tooBusy = (silentMs: number): HarnessError =>
  new HarnessError({
    code: 'broken',
    message: `This machine was so busy that pitchpole itself stood still for ${Math.round(silentMs / 1000)} s, and its containers were removed.`,
    hint: 'Run it again with less beside it, or at a lower `--rate`.',
  });

/**
 * Puts a run in order whose agent has ended before it could: a new one with the old one's journal. There is one at a time,
 * which its name sees to: whoever comes second waits for it, and where its own controller has died it is set going again.
 * @returns once it is done
 */
export async function startReplacement(engine: Engine, run: string, image: string, heritage?: string): Promise<void> {
  const socket = await engineSocket(engine);
  const settings = agentContainer({ run, image, disks: true, socket, orphaned: true, heritage });
  const other = engine.getContainer(settings.name);
  let container: typeof other | undefined;
  const deadline = performance.now() + 30_000;
  while (container === undefined) {
    try {
      container = await engine.createContainer(settings);
    } catch (error) {
      if (statusOf(error) !== 409 || performance.now() > deadline) throw error;
      const { State, Config } = await inspected(other);
      if (State.Running) return gone(other.wait());
      // Its maker is about to start it, or to remove it; or its name is taken, and it is not made yet.
      if (fateOf(Config.Labels[ownerLabel] ?? '') !== 'dead') await sleep(100);
      else container = other;
    }
  }
  await container.putArchive(tarball([{ name: 'agent.mjs', bytes: await agentProgram() }]), { path: '/' });
  await container.start();
  // It removes itself; there may be nothing left to wait for.
  await gone(container.wait());
  await gone(container.remove({ force: true, v: true }));
}

/** What there is not is as one that does not run. */
async function inspected(container: Docker.Container) {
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
  heritage,
}: Omit<AgentOptions, 'engine'> & { socket: string; orphaned?: boolean; heritage?: string | undefined }) {
  return {
    Image: image,
    name: `pitchpole-${run}-${orphaned ? 'replacement' : 'agent'}`,
    Cmd: ['node', '/agent.mjs'],
    Labels: { [runLabel]: run, [partLabel]: 'agent', [ownerLabel]: owner() },
    Env: [`PITCHPOLE_RUN=${run}`, `PITCHPOLE_LABEL=${runLabel}=${run}`, ...(orphaned ? ['PITCHPOLE_ORPHANED=1'] : [])],
    OpenStdin: true,
    // When our connection breaks, its stdin closes: so it learns of our death at once.
    StdinOnce: true,
    AttachStdin: true,
    Volumes: { '/journal': {} },
    HostConfig: {
      PidMode: 'host',
      NetworkMode: 'none',
      CapDrop: ['ALL'],
      // Namespaces and loop devices; packet filters; other processes' memory; signals; files of whoever a node runs as, and
      // limits in its name. Never SYS_TIME.
      CapAdd: ['SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE', 'KILL', 'DAC_OVERRIDE', 'SETUID', 'SETGID'],
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
      Memory: 256 * 1024 * 1024,
      PidsLimit: 256,
      Binds: [`${socket}:/var/run/docker.sock`, ...(disks ? ['/dev:/dev'] : [])],
      ...(heritage === undefined ? {} : { VolumesFrom: [heritage] }),
      ...(disks
        ? {
            DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
          }
        : {}),
    },
  };
}

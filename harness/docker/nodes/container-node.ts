/**
 * One node as its container: created once, started and hit many times. Its output is read as it comes, so that what
 * a node noted before it was killed is in the history.
 *
 * Its published port changes with every start, and while it is down it has none at all; a port that it
 * had may by then belong to another node.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { type Duplex, PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import type { NodeId } from '../../core/model/types.ts';
import type { Engine } from '../engine/engine.ts';
import { foreignImage } from '../images/images.ts';
import { lastOutputOf, remembered } from './last-output.ts';

export interface ContainerNode {
  readonly id: NodeId;
  /** Another one after `remake`. */
  readonly container: Docker.Container;
  /** Bytes that it has where no fault takes any away. */
  readonly memory: number;
  /** On the private network. */
  readonly address: string;
  /** Counts starts: a command given to one process is not in force in the next. */
  incarnation(): number;
  running(): boolean;
  /** Host port on loopback for a container port; undefined while the node is down. */
  port(containerPort: number): number | undefined;
  start(): Promise<void>;
  /** While it is down: the same on another image, with its data and its address. */
  remake(image: string): Promise<void>;
  /** What its health check says; undefined where it has none. */
  health(): Promise<string | undefined>;
  /** From now on its end is our doing, not a crash. */
  expectEnd(): void;
  /** Resolves when the engine knows that it has ended. */
  ended(): Promise<void>;
  /** It goes on without us: nothing more is heard of it. */
  detach(): void;
  /** What it said of its end; empty where it said nothing. */
  lastOutput(): string;
  /** How many lines it has written since it was created. */
  lines(): number;
}

export interface NodeListener {
  /** A line on stdout. */
  line(node: NodeId, text: string): void;
  /** Any line, as it is to be kept. */
  output(node: NodeId, text: string): void;
  /** It ended at this time of the machine's monotonic clock, and nobody had expected it to. */
  crashed(node: NodeId, at: bigint, lastOutput: string): void;
}

export interface ContainerNodeParts extends Pick<ContainerNode, 'id' | 'address' | 'memory'> {
  readonly engine: Engine;
  readonly listener: NodeListener;
  /** Takes out what must not be kept. */
  readonly redact?: (text: string) => string;
  /** Makes its container, on that image. */
  create(image: string): Promise<Docker.Container>;
}

export function createContainerNode(parts: ContainerNodeParts, first: Docker.Container): ContainerNode {
  const { engine, id, address, memory, listener, redact = (text) => text, create } = parts;
  let container = first;
  let incarnation = 0;
  let written = 0;
  let expected = true;
  let running = false;
  let mapping = new Map<number, number>();
  let last: string[] = [];
  let ended: Promise<void> = Promise.resolve();
  let detach = (): void => {};
  /** It goes on without us, and its ports with it. */
  let isLeft = false;
  /** The current process has ended, though perhaps the engine has not yet told us that it had started. */
  let over = true;
  /** It is being found out why it ended. */
  let exitCheck: Promise<void> = Promise.resolve();

  const listen = async (): Promise<void> => {
    const stream = await container.attach({ stream: true, stdout: true, stderr: true });
    const [out, err] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, out, err);
    stream.on('error', () => {});
    detach = () => {
      isLeft = true;
      expected = true;
      (stream as Duplex).destroy();
    };
    const lines = [out, err].map((source) => createInterface({ input: source }));
    // It may have ended before the readers have handed out its last lines.
    const read = Promise.all(lines.map((reader) => once(reader, 'close')));
    lines[0]?.on('line', (text) => listener.line(id, text));
    for (const reader of lines) {
      reader.on('line', (text) => {
        const kept = redact(text);
        written++;
        last = [...last.slice(1 - remembered), kept];
        listener.output(id, kept);
      });
    }
    ended = new Promise((resolve) => {
      const end = (): void => {
        out.end();
        err.end();
        resolve();
        if (isLeft) return;
        running = false;
        over = true;
        mapping = new Map();
      };
      stream.once('end', end).once('close', end);
    });
    incarnation++;
    over = false;
    void ended.then(() => {
      if (!expected) exitCheck = inquire(process.hrtime.bigint(), read);
    });
  };

  const inquire = async (at: bigint, read: Promise<unknown>): Promise<void> => {
    await read;
    listener.crashed(id, at, (await killedByKernel()) ? 'killed by the kernel: out of memory' : lastOutputOf(last));
  };

  /** Who asks for more memory than its container has dies without a word. */
  const killedByKernel = async (): Promise<boolean> => {
    try {
      await container.wait();
      return (await container.inspect()).State.OOMKilled;
    } catch {
      // It was removed meanwhile.
      return false;
    }
  };

  return {
    id,
    get container() {
      return container;
    },
    address,
    memory,
    incarnation: () => incarnation,
    running: () => running,
    port: (containerPort) => mapping.get(containerPort),
    async start() {
      await exitCheck;
      last = [];
      await listen();
      // From before the start: another fault may hit it before the engine has told us that it runs.
      expected = false;
      await container.start();
      running = !over;
      const { NetworkSettings, State } = await container.inspect();
      if (!State.Running) return;
      mapping = new Map();
      for (const [name, bound] of Object.entries(NetworkSettings.Ports ?? {})) {
        const host = bound?.[0]?.HostPort;
        if (host !== undefined) mapping.set(Number.parseInt(name, 10), Number(host));
      }
    },
    async remake(image) {
      await exitCheck;
      // Before there is no way back.
      await foreignImage(image, { engine });
      await container.remove({ force: true });
      container = await create(image);
    },
    async health() {
      const { State } = await container.inspect();
      return State.Health?.Status;
    },
    expectEnd() {
      expected = true;
    },
    async ended() {
      await ended;
      await container.wait();
    },
    detach: () => detach(),
    lastOutput: () => lastOutputOf(last),
    lines: () => written,
  };
}

/** The engine itself takes connections for a port on which nobody listens, and ends them at once. */
const heldMs = 100;

/** Whether somebody takes connections there, and keeps them. */
export function isServed(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (served: boolean): void => {
      clearTimeout(held);
      socket.destroy();
      resolve(served);
    };
    let held: NodeJS.Timeout | undefined;
    socket.setTimeout(1000, () => finish(false));
    socket.once('connect', () => {
      held = setTimeout(finish, heldMs, true);
    });
    socket.once('error', () => finish(false)).once('end', () => finish(false));
    // Without a reader its end is not noticed.
    socket.resume();
  });
}

/** Whether anybody accepts connections there. */
export function isRefused(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    const finish = (refused: boolean): void => {
      socket.destroy();
      resolve(refused);
    };
    socket.setTimeout(500, () => finish(false));
    socket.once('connect', () => finish(false)).once('error', () => finish(true));
  });
}

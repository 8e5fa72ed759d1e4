/** `node:worker_threads`. A thread is a simulated process of its own, which shares its parent's files and ends with it. */
import { EventEmitter } from 'node:events';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import workerThreads, { type WorkerOptions } from 'node:worker_threads';
import type { Child } from '../../programs/machine.ts';
import { filesOfTree } from '../loader/packages.ts';
import { findModule } from '../loader/resolve.ts';
import type { Factory, Handle, NodeProcess } from '../process.ts';
import { copyModule } from '../replace.ts';
import { createMessaging, MessagePort, type Transfer, transferred } from './messaging.ts';

/** What a worker thread starts with. */
export interface Thread {
  readonly parent: NodeProcess;
  readonly threadId: number;
  readonly parentPort: MessagePort;
  readonly workerData: unknown;
  readonly environmentData: ReadonlyMap<unknown, unknown>;
  /** The code to run in place of a file. */
  readonly source: string | undefined;
  /** Called in the thread's first event. */
  started(thread: NodeProcess): void;
}

/** By main thread. */
const threadCounts = new WeakMap<NodeProcess, number>();

/** Whether the process has ever started one. */
export const hasThreads = ({ main }: NodeProcess): boolean => threadCounts.has(main);

/** The idle workers of Piscina and Tinypool would block in `Atomics.wait`. With this, they wait for a message. */
const withoutBlocking = { PISCINA_DISABLE_ATOMICS: '1' };

/** A process is a main thread, even if the simulation runs in a worker. */
export const createWorkerThreads: Factory = (owner) => {
  const { thread } = owner.launch;
  const data = new Map(thread?.environmentData);
  return copyModule(workerThreads, {
    ...createMessaging(owner),
    Worker: class extends Worker {
      constructor(file: string | URL, options: WorkerOptions = {}) {
        super(owner, structuredClone(data), file, options);
      }
    },
    isMainThread: thread === undefined,
    threadId: thread?.threadId ?? 0,
    parentPort: thread?.parentPort ?? null,
    workerData: thread === undefined ? null : thread.workerData,
    resourceLimits: {},
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  });
};

class Worker extends EventEmitter {
  threadId: number;
  readonly resourceLimits = {};
  readonly #owner: NodeProcess;
  readonly #port: MessagePort;
  readonly #handle: Handle;
  readonly #child: Child;

  constructor(
    owner: NodeProcess,
    environmentData: Thread['environmentData'],
    file: string | URL,
    options: WorkerOptions,
  ) {
    super();
    const stream = (['stdin', 'stdout', 'stderr'] as const).find((name) => options[name]);
    if (stream !== undefined) owner.refuse(`the option \`${stream}\` of a Worker`, 'Remove it, or run on containers.');
    const { port1, port2: parentPort } = MessagePort.pair(owner);
    const { data: workerData, ports } = transferred(options.workerData, options.transferList as Transfer);
    this.threadId = (threadCounts.get(owner.main) ?? 0) + 1;
    threadCounts.set(owner.main, this.threadId);
    this.#owner = owner;
    this.#port = port1.on('message', (message) => this.emit('message', message)).unref();
    this.#handle = owner.createHandle('Worker');
    this.#handle.setActive(true);

    const { process } = owner;
    const online = owner.machine.event<void>(owner.bind(() => this.emit('online')));
    const thread: Thread = {
      parent: owner,
      threadId: this.threadId,
      parentPort,
      workerData,
      environmentData,
      source: options.eval ? String(file) : undefined,
      started(own) {
        for (const port of [parentPort, ...ports]) port.moveTo(own);
        if (options.env === workerThreads.SHARE_ENV) own.process.env = process.env;
        online();
      },
    };
    const env = { ...withoutBlocking, ...(typeof options.env === 'object' ? options.env : process.env) };
    const path = resolve(
      process.cwd(),
      options.eval ? '[worker eval]' : file instanceof URL ? fileURLToPath(file) : file,
    );
    this.#child = owner.startThread(
      {
        ...owner.launch,
        entry: findModule(filesOfTree(owner.tree), path) ?? path,
        cwd: process.cwd(),
        argv: [path, ...(options.argv?.map(String) ?? [])],
        env: env as Record<string, string>,
        flags:
          options.execArgv === undefined ? owner.launch.flags : { ...owner.launch.flags, requires: [], imports: [] },
        thread,
      },
      owner.bind((status, error) => this.#ended(Number(status), error)),
    );
  }

  postMessage(value: unknown, transfer?: Transfer): void {
    this.#port.postMessage(value, transfer);
  }

  ref(): void {
    this.#handle.ref();
  }

  unref(): void {
    this.#handle.unref();
  }

  async terminate(): Promise<number | undefined> {
    if (this.threadId === -1) return undefined;
    this.#child.end();
    this.#owner.defer(0, () => this.#ended(1));
    return new Promise((done) => this.once('exit', done));
  }

  #ended(code: number, error?: unknown): void {
    if (this.threadId === -1) return;
    for (let next = MessagePort.receiveNow(this.#port); next !== undefined; next = MessagePort.receiveNow(this.#port)) {
      this.emit('message', next.message);
    }
    this.threadId = -1;
    this.#port.close();
    this.#handle.setActive(false);
    if (error !== undefined) this.emit('error', error);
    this.emit('exit', code);
  }
}

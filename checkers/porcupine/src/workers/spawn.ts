// Starts workers: threads in Node, Web Workers elsewhere. Node's modules are loaded through `process` instead of
// imported, so that the same file works in browsers, bundlers and Node.
import type { Answer, Task } from './protocol.ts';

/** A connection to one worker, which answers each task once, in order. */
export interface WorkerHandle {
  post(task: Task): void;
  onAnswer(listener: (answer: Answer) => void): void;
  /** Registers a listener for a worker that exits, fails to start or receives an unreadable message. */
  onFailure(listener: (error: Error) => void): void;
  /** Terminates the worker. */
  end(): void;
}

// Minimal types for platform globals. `Worker` and `URL` keep their names, because bundlers look for them.
declare const Worker: (new (address: unknown, options: { type: 'module' }) => WebWorker) | undefined;
declare const URL: new (path: string, base: string) => unknown;
interface WebWorker {
  postMessage(message: unknown): void;
  terminate(): void;
  addEventListener(type: string, listener: (event: { data?: unknown; message?: string }) => void): void;
}
interface NodeWorker {
  postMessage(message: unknown): void;
  terminate(): unknown;
  on(event: 'message', listener: (message: unknown) => void): void;
  on(event: 'error', listener: (error: Error) => void): void;
  on(event: 'exit', listener: (code: number) => void): void;
}
/** The worker's side of the connection, in both Node and browsers. */
export type Port = Omit<WebWorker, 'terminate'>;
export interface Globals {
  readonly navigator?: { readonly hardwareConcurrency?: number };
  readonly process?: {
    getBuiltinModule?(name: 'node:worker_threads'): {
      readonly Worker: new (address: unknown, options?: unknown) => NodeWorker;
      readonly parentPort: Port | null;
    };
    getBuiltinModule?(name: 'node:os'): { availableParallelism(): number };
  };
}

/** The default for `WorkerOptions.spawn`. */
export function spawnWorker(): WorkerHandle {
  const threads = (globalThis as Globals).process?.getBuiltinModule?.('node:worker_threads');
  if (threads !== undefined) {
    return threadHandle(new threads.Worker(new URL('./worker.js', (import.meta as { url: string }).url)));
  }
  if (typeof Worker !== 'undefined') {
    return webHandle(new Worker(new URL('./worker.js', (import.meta as { url: string }).url), { type: 'module' }));
  }
  throw new Error('neither Web Workers nor worker threads are available: pass the `spawn` option');
}

/** The default number of workers. */
export function processors(): number {
  const globals = globalThis as Globals;
  return (
    globals.navigator?.hardwareConcurrency ?? globals.process?.getBuiltinModule?.('node:os').availableParallelism() ?? 1
  );
}

/** Wraps a Node worker thread for a custom `spawn`, for example to pass it other options. */
export function threadHandle(worker: NodeWorker): WorkerHandle {
  return {
    post: (task) => worker.postMessage(task),
    onAnswer: (listener) => worker.on('message', (message) => listener(message as Answer)),
    onFailure(listener) {
      worker.on('error', listener);
      worker.on('exit', (code) => listener(new Error(`the worker exited unexpectedly with code ${code}`)));
    },
    end: () => void worker.terminate(),
  };
}

/** Wraps a Web Worker for a custom `spawn`. */
export function webHandle(worker: WebWorker): WorkerHandle {
  return {
    post: (task) => worker.postMessage(task),
    onAnswer: (listener) => worker.addEventListener('message', ({ data }) => listener(data as Answer)),
    onFailure(listener) {
      worker.addEventListener('error', ({ message }) =>
        listener(new Error(message ?? 'the worker could not be started')),
      );
      worker.addEventListener('messageerror', () => listener(new Error('a message could not be deserialized')));
    },
    end: () => worker.terminate(),
  };
}

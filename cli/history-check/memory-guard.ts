/**
 * Turns running out of memory into an error message.
 *
 * When its heap is full, V8 aborts the whole process, and one large allocation does so even from a worker thread. So a job that
 * might not fit runs in a child process. A job that is small relative to the heap runs in this process and starts no slower.
 */
import { getHeapStatistics } from 'node:v8';
import type { Context } from '../../controller/context.ts';
import { overwrite } from '../../controller/screen.ts';
import { type ErrorCode, HarnessError } from '../../harness/core/util/errors.ts';
import type { RegistryOf } from './check-history.ts';
import type { Job, ResultOf } from './jobs.ts';
import { showProgress } from './progress.ts';

export type Reply =
  | { readonly result: unknown }
  | { readonly refusal: { readonly code: ErrorCode; readonly message: string; readonly hint: string } }
  | { readonly error: unknown };

/** The share of the file that the child has read, from 0 to 1. */
export interface Progress {
  readonly share: number;
}

export class OutOfMemoryError extends HarnessError {}

const mebibyte = 2 ** 20;
/** Even for a small history, the linearizability search may use its whole budget of 1 GB. */
const searchHeap = 1500 * mebibyte;
/** Heap bytes per byte of history. Typical files need 1 to 3. */
const worstExpansion = 500;
/** The highest compression ratio of deflate. */
const worstCompression = 1032;

/** @throws OutOfMemoryError */
export async function runGuarded<J extends Job>(context: Context, job: J, registry?: RegistryOf): Promise<ResultOf<J>> {
  const { input } = job;
  const heap = getHeapStatistics().heap_size_limit;
  const size = typeof input === 'string' ? Infinity : input.length * (input[0] === 0x1f ? worstCompression : 1);
  try {
    // The import is dynamic so that a process with a tiny heap does not load the checkers.
    if (searchHeap + size * worstExpansion < heap) return await (await import('./jobs.ts')).runJob(job, registry);
    return (await runInChild(context, job, heap)) as ResultOf<J>;
  } catch (error) {
    if (error instanceof RangeError && sizeLimits.test(error.message)) throw tooLarge(job, error.message);
    throw error;
  }
}

/**
 * Nearly everything that the child keeps stays alive, so collecting early or on helper threads only costs CPU time. Beyond 700 MB
 * the heap grows slowly, because V8 would otherwise let garbage quadruple it. A larger young generation would only add to the peak.
 */
const collectorFlags = [
  '--single-threaded-gc',
  '--initial-old-space-size=700',
  '--heap-growing-percent=25',
  '--min-semi-space-size=8',
  '--max-semi-space-size=8',
];

/** Limits of V8 and of the allocator, which a larger heap does not raise. */
const sizeLimits = /allocation failed|invalid (string|array|table) (length|size)|invalid size|maximum size exceeded/i;

async function runInChild({ stderr, signal }: Context, job: Job, heap: number): Promise<unknown> {
  const { execaNode } = await import('execa');
  const child = execaNode(new URL('./job-process.js', import.meta.url), {
    nodeOptions: [...collectorFlags, ...process.execArgv],
    stdio: ['ignore', 'inherit', 'pipe'],
    stripFinalNewline: false,
    buffer: { ipc: false },
    cancelSignal: signal,
    reject: false,
  });
  let reply: Reply | undefined;
  child.nodeChildProcess.on('message', (message: Reply | Progress) => {
    if (!('share' in message)) reply = message;
    else if (!signal.aborted) showProgress(stderr, job.kind, job.file, message.share);
  });
  // Sending fails if the child has already died, which its result tells.
  if (child.pid !== undefined) child.nodeChildProcess.send(job, () => {});
  const { exitCode, signal: killedBy, stderr: log = '', cause } = await child;
  overwrite(stderr, '');
  if (reply !== undefined) {
    stderr.write(log);
    if ('result' in reply) return reply.result;
    throw 'refusal' in reply ? new HarnessError(reply.refusal) : reply.error;
  }
  if (signal.aborted || killedBy === 'SIGINT')
    throw new HarnessError({ code: 'interrupted', message: 'Interrupted.', hint: '' });
  if (/heap out of memory|heap limit|javascript OOM/i.test(log)) throw heapFull(job, heap);
  if (killedBy === 'SIGKILL') throw tooLarge(job, 'the operating system killed the process');
  if (sizeLimits.test(log) || /out of memory|bad_alloc/i.test(log)) throw tooLarge(job, 'an allocation failed');
  throw new Error(`the process for ${job.file} exited with ${killedBy ?? exitCode}: ${log.trim()}`, { cause });
}

function heapFull({ kind, file }: Job, heap: number): OutOfMemoryError {
  const limit = Math.round(heap / mebibyte);
  const larger = Math.max(4096, 2 ** Math.round(Math.log2(2 * limit)));
  return new OutOfMemoryError({
    code: 'bad-input',
    message: `Out of memory: the heap limit of ${limit} MB is too small to ${kind} ${file}.`,
    hint: `Raise it with NODE_OPTIONS=--max-old-space-size=${larger}, or split the history.`,
  });
}

const tooLarge = ({ kind, file }: Job, reason: string): OutOfMemoryError =>
  new OutOfMemoryError({
    code: 'bad-input',
    message: `Out of memory: ${file} is too large to ${kind} (${reason}).`,
    hint: 'Split the history, or use a machine with more memory.',
  });

/**
 * Slow and failing disks for unmodified programs. A small ptrace tracer intercepts the node's syncs, delays them, and
 * returns a result for some without performing them. x86-64 only.
 *
 * As on Linux, the data of a failed fsync stays lost while the tracer runs: the next fsync succeeds but saves nothing
 * until the file is written again. A write to a descriptor opened with O_SYNC or O_DSYNC counts as a sync. Syncs
 * submitted through io_uring are not system calls and are not intercepted.
 *
 * The tracer fails open: when it exits, the kernel detaches its processes and they continue. While it runs, it adds a
 * few microseconds to every system call.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';

export interface SyncPolicy {
  /** How long each sync is delayed, in seconds. */
  readonly delay: number;
  /** The shares of syncs that are skipped and return `answer` (0 or a negative errno). */
  readonly overrides: readonly { readonly share: number; readonly answer: number }[];
  /** Do not count O_SYNC and O_DSYNC writes as syncs. */
  readonly onlySyncs?: true;
  /** Also delay each rename, link, removal and truncation. */
  readonly metadata?: boolean;
}

/** Totals since the tracer started. */
export interface SyncCounts {
  /** The number of traced threads. */
  readonly threads: number;
  readonly syncs: number;
  /** Syncs that were skipped. */
  readonly refused: number;
  /** Syncs that succeeded but saved nothing, because an earlier one had failed. */
  readonly empty: number;
}

export interface SyncTracer {
  /** The counts when the initial policy took effect. */
  readonly first: SyncCounts;
  handle(policy: SyncPolicy): Promise<SyncCounts>;
  stop(): Promise<void>;
}

/**
 * Waits until one of the processes syncs, and blocks it there until the tracer is stopped, so that its data is written
 * but not synced. Also returns if no process syncs in time or none can be traced.
 */
export async function holdSync(pids: readonly number[], limitMs = 1000): Promise<SyncTracer | undefined> {
  const policy = { delay: 60, overrides: [], onlySyncs: true } as const;
  const deadline = performance.now() + limitMs;
  try {
    const tracer = await traceSyncs(pids, policy);
    while (performance.now() < deadline && (await tracer.handle(policy)).syncs === tracer.first.syncs) await sleep(2);
    return tracer;
  } catch {
    return undefined;
  }
}

/** Resolves when all threads of the processes are traced. Threads created later are traced too. */
export async function traceSyncs(pids: readonly number[], policy: SyncPolicy): Promise<SyncTracer> {
  if (process.arch !== 'x64') throw new Error(`sync tracing needs x86-64, but this host is ${process.arch}`);
  const tracer = execa('perl', [...perlProgram('syncs'), ...pids.map(String)], {
    stdin: 'pipe',
    stdout: 'pipe',
    reject: false,
    buffer: { stdout: false },
  });
  const exited = tracer.then(({ stderr, shortMessage }) => stderr?.split('\n')[0] || shortMessage || 'no output');
  const pending: ((counts: SyncCounts) => void)[] = [];
  createInterface({ input: tracer.stdout }).on('line', (line) => {
    const [threads = 0, syncs = 0, refused = 0, empty = 0] = line.split(' ').map(Number);
    pending.shift()?.({ threads, syncs, refused, empty });
  });
  tracer.stdin.on('error', () => {});
  const handle = ({ delay, overrides, onlySyncs, metadata }: SyncPolicy): Promise<SyncCounts> =>
    new Promise((resolve, reject) => {
      pending.push(resolve);
      void exited.then((why) => reject(new Error(`the sync tracer exited: ${why}`)));
      const pairs = overrides.flatMap(({ share, answer }) => [share, answer]);
      tracer.stdin.write(`${[delay, onlySyncs ? 0 : 1, metadata ? 1 : 0, ...pairs].join(' ')}\n`);
    });
  const first = await handle(policy);
  return {
    first,
    handle,
    async stop() {
      tracer.stdin.end();
      await exited;
    },
  };
}

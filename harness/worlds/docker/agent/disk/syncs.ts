/**
 * Slow and failing disks for unmodified programs: the tracer delays a node's syncs, and answers some without performing them.
 * A write to a descriptor that was opened with O_SYNC or O_DSYNC counts as a sync.
 */
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CallKind } from '../tracer/system-calls.ts';
import { type FileCall, trace } from '../tracer/tracer.ts';
import { createFailedSyncs } from './failed-syncs.ts';

export interface SyncPolicy {
  /** How long each sync is delayed, in seconds. If that is infinite, it hangs until the next policy. */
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
    while (performance.now() < deadline) {
      const { syncs } = await tracer.handle(policy);
      if (syncs !== tracer.first.syncs) break;
      await sleep(2);
    }
    return tracer;
  } catch {
    return undefined;
  }
}

const syncKinds: readonly CallKind[] = ['sync', 'sync-all', 'write-back'];
const metadataKinds: readonly CallKind[] = ['truncate', 'rename', 'link', 'remove'];

/** Resolves when all threads of the processes are traced. Threads created later are traced too. */
export async function traceSyncs(pids: readonly number[], initial: SyncPolicy): Promise<SyncTracer> {
  let policy = initial;
  const counts = { syncs: 0, refused: 0, empty: 0 };
  const failures = createFailedSyncs();
  const hanging: (() => void)[] = [];
  const delay = (): Promise<void> =>
    Number.isFinite(policy.delay)
      ? sleep(policy.delay * 1000, undefined, { ref: false })
      : new Promise((resume) => hanging.push(resume));

  /** Counts a sync. Returns its result, or undefined if it is to be performed. */
  function decide(call: FileCall): number | undefined {
    counts.syncs++;
    const consequence = call.kind === 'sync' ? failures.consequenceFor(call) : undefined;
    // A write cannot be acknowledged without performing it.
    const possible = policy.overrides.filter(({ answer }) => answer < 0 || call.kind !== 'write');
    const drawn = possible.find(({ share }) => Math.random() < share);
    const answer = consequence === 'error' ? -constants.errno.EIO : drawn?.answer;
    if (answer !== undefined) {
      counts.refused++;
      if (answer < 0 && call.kind === 'sync') failures.failed(call);
      return answer;
    }
    if (consequence === undefined) return undefined;
    counts.empty++;
    return 0;
  }

  const tracing = await trace(pids, {
    kinds: [...syncKinds, ...metadataKinds, 'write', 'allocate', 'close'],
    async onCall(call, stopped) {
      const { kind } = call;
      if (kind === 'close') return failures.closed(call);
      if (!syncKinds.includes(kind)) failures.written(call);
      const isSync = syncKinds.includes(kind) || (call.isSynced && !policy.onlySyncs);
      const answer = isSync ? decide(call) : undefined;
      const isSlow = policy.delay > 0 && (isSync || (policy.metadata && metadataKinds.includes(kind)));
      if (isSlow) await Promise.race([delay(), stopped]);
      if (answer !== undefined) await call.answer(answer);
    },
  });
  return {
    first: { threads: await tracing.countThreads(), syncs: 0, refused: 0, empty: 0 },
    async handle(next) {
      policy = next;
      if (Number.isFinite(policy.delay)) for (const resume of hanging.splice(0)) resume();
      return { threads: await tracing.countThreads(), ...counts };
    },
    stop: tracing.stop,
  };
}

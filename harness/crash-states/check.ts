/** One try: starts the store on what a crash has left, reads, writes, kills it, and reads again. */
import { type Crash, diskAfter, isKill, isTorn } from '../core/disks/crashes.ts';
import { pathOfFile } from '../core/disks/disk.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import { formatCount } from '../core/measure/format.ts';
import type { History, Nanos } from '../core/model/types.ts';
import type { StoreClient } from '../service/contracts/store.ts';
import { copyPart, hasUnfinishedHook } from './histories.ts';
import type { CrashState } from './plan.ts';
import { isInFirstStart, type Recording } from './recording.ts';
import { type Failure, type Outage, Session, type StoreRun, shortTimeout } from './session.ts';
import { shortPath } from './sites.ts';

/** A history, and the crash that ends it. */
export interface Past {
  readonly history: History;
  readonly crashedAt: Nanos;
  readonly outage: Outage;
}

export interface Checked {
  readonly history: History;
  readonly failure?: Failure;
  /** Set instead of `failure` if the store does not work after the crash, but its promises allow that. */
  readonly refusal?: Failure;
}

/** Writes the files that the disk model predicts for a crash state to the data folder, and checks the store on them. */
export async function checkState(
  run: StoreRun,
  { trace, history }: Recording,
  { moment, crash }: CrashState,
  timeout = shortTimeout(run),
): Promise<Checked> {
  const cache = PageCache.after(trace, moment.count);
  await run.node.lay(diskAfter(cache, crash));
  const past = { history, crashedAt: moment.knownUntil, outage: outageOf(crash, cache) };
  if (!isInFirstStart(moment)) return check(run, past, timeout);
  // The service's `setup` may not have run, so no request need work.
  const session = new Session(run, timeout);
  const refusal = await session.attempt(() => session.start());
  return { history: session.soFar(), ...(refusal && { refusal }) };
}

/**
 * Starts the store on the data folder as it is, reads, writes, kills and restarts it, and reads everything. The rules
 * check these operations together with the history before the crash.
 */
export async function check(run: StoreRun, { history, crashedAt, outage }: Past, timeout: Nanos): Promise<Checked> {
  const { store, controls, maxSize } = run;
  const session = new Session(run, timeout);
  copyPart(session.recorder, history, { from: 0, to: crashedAt });
  session.beginOutage(outage, crashedAt + 1);
  const mayRefuse = !outage.mustRecover && store.mayRefuse(session.soFar());
  const random = controls.random.split('check');
  const small = session.clientWith(random, oddNumbersAbove(10));
  const large = maxSize > largeSize ? session.clientWith(random, oddNumbersAbove(largeSize)) : small;

  let failure = await session.attempt(async () => {
    await session.start();
    await store.look(small);
    await store.add(small);
    await store.add(large);
    // The files of an interrupted hook, such as a compaction, may block its next call or bring back removed data.
    if (hasUnfinishedHook(session.soFar())) {
      await store.remove?.(small);
      await store.compact?.(small);
    }
  });
  if (failure === undefined || failure.mayBeKnown) {
    const later = await killAndRead(session, small);
    if (later !== undefined && (failure === undefined || !later.mayBeKnown)) failure = later;
  }
  const checked = { history: session.soFar() };
  if (failure === undefined) return checked;
  // A failure in `killAndRead` is no refusal: the store had already accepted the files and acknowledged new writes.
  const isRefusal = failure.kind !== 'wrong' && !failure.servesDamagedData && !failure.followsOwnKill;
  return mayRefuse && isRefusal ? { ...checked, refusal: failure } : { ...checked, failure };
}

async function killAndRead(session: Session, client: StoreClient): Promise<Failure | undefined> {
  const failure = await session.attempt(async () => {
    await session.restart();
    await session.run.store.readAll(client);
  });
  return failure && { ...failure, followsOwnKill: true };
}

const largeSize = 5000;

function oddNumbersAbove(even: number): () => number {
  let count = 0;
  return () => even + 1 + 2 * count++;
}

/** Describes a crash as the fault that the history records. */
export function outageOf(crash: Crash, cache: PageCache): Outage {
  const what = describe(crash, cache);
  if (isTorn(crash)) return { nemesis: 'torn-write', what };
  return { nemesis: isKill(crash) ? 'kill' : 'power', what };
}

function describe(crash: Crash, { names }: PageCache): string {
  const file = 'file' in crash ? shortPath(pathOfFile(names, crash.file) ?? 'a file') : undefined;
  switch (crash.kind) {
    case 'kill':
      return 'a kill';
    case 'torn-kill':
      return `a kill that ends a write to ${file} at byte ${formatCount(crash.offset)}`;
    case 'power':
      return 'a power loss';
    case 'power-names':
      return 'a power loss after a commit of the file system’s journal';
    case 'power-overwrites':
      return 'a power loss after the data was written back, but not the file system’s journal';
    case 'power-without':
      return `a power loss after all but ${file} was written back`;
    case 'power-only':
      return `a power loss after only ${file} was written back`;
    case 'torn-power':
      return `a power loss after ${file} was written back up to byte ${formatCount(crash.offset)}`;
    case 'torn-page':
      return `a power loss after ${file} was written back except for the page at byte ${formatCount(crash.offset)}`;
  }
}

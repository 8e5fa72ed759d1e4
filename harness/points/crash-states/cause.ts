/**
 * One mistake, such as a rename before a sync, fails many states. Their common cause is the simplest crash that does harm, and the
 * file operation from which on it does. It is found by trying simpler crashes, and then earlier moments.
 */
import { type Crash, diskAfter, isKill, isTorn } from '../../core/disks/crashes.ts';
import { PageCache } from '../../core/disks/page-cache.ts';
import { checkState } from './check.ts';
import { type CrashState, digestOf } from './plan.ts';
import { isInFirstStart, type Moment, type Recording } from './recording.ts';
import { type StoreRun, usualWait } from './session.ts';
import type { Sites } from './sites.ts';

const kill: Crash = { kind: 'kill' };

export interface Cause {
  /** Such as `power/rename:log`. */
  readonly name: string;
  /** The simplest state that was seen to fail. */
  readonly example: CrashState;
}

/** Returns a function that finds the cause of a failed state. */
export function createCauseSearch(
  run: StoreRun,
  recording: Recording,
  sites: Sites,
): (state: CrashState) => Promise<Cause> {
  const moments = recording.moments.filter((moment) => !isInFirstStart(moment));
  const siteNames = moments.map(({ count }) => sites.causeBefore(count));
  const results = new Map<string, boolean>();

  function keyOf(moment: Moment, crash: Crash): string {
    const disk = diskAfter(PageCache.after(recording.trace, moment.count), crash);
    return [moment.step, moment.isAnswered, isTorn(crash), digestOf(disk)].join();
  }

  async function fails(position: number, crash: Crash): Promise<boolean> {
    const moment = moments[position];
    if (moment === undefined) return false;
    const key = keyOf(moment, crash);
    if (!results.has(key)) {
      const { failure } = await checkState(run, recording, { moment, crash }, usualWait(run));
      results.set(key, failure !== undefined);
    }
    return results.get(key) === true;
  }

  /** The steps back double until one passes, and then halve, until only one site is left. */
  async function firstFailingSite(position: number, crash: Crash): Promise<string> {
    let [passing, failing] = [crash.kind === 'torn-kill' ? position - 1 : -1, position];
    const sitesLeft = (): number => new Set(siteNames.slice(passing + 1, failing + 1)).size;
    for (let stride = 1; sitesLeft() > 1; stride *= 2) {
      const earlier = Math.max(failing - stride, Math.ceil((passing + failing) / 2));
      const hasFailed = await fails(earlier, crash);
      if (hasFailed) failing = earlier;
      else passing = earlier;
    }
    return siteNames[failing] as string;
  }

  const causeAt = async (position: number, crash: Crash): Promise<Cause> => ({
    name: `${classOf(crash)}/${await firstFailingSite(position, crash)}`,
    example: { moment: moments[position] as Moment, crash },
  });

  return async ({ moment, crash }) => {
    results.set(keyOf(moment, crash), true);
    const position = moments.indexOf(moment);
    for (const [at, simpler] of simplerThan(position, crash)) {
      const hasFailed = await fails(at, simpler);
      if (hasFailed) return causeAt(at, simpler);
    }
    return causeAt(position, crash);
  };
}

/** A tear lies between all of the data and none of it. */
function simplerThan(position: number, crash: Crash): [position: number, Crash][] {
  const simpler: [number, Crash][] = [[position, kill]];
  if (crash.kind === 'torn-kill') simpler.push([position - 1, kill]);
  else if ('offset' in crash) simpler.push([position, { kind: 'power-without', file: crash.file }]);
  return simpler;
}

function classOf(crash: Crash): string {
  if (isTorn(crash)) return 'torn';
  return isKill(crash) ? 'kill' : 'power';
}

/**
 * One mistake, such as a rename before a sync, fails many states. Their common cause is the simplest crash that does harm, and the
 * file operation from which on it does. It is found by trying simpler crashes, and then earlier moments.
 */

import { type Crash, diskAfter, isKill, isTorn } from '../core/disks/crashes.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import { itemAt } from '../core/util/asserted.ts';
import { checkState } from './check.ts';
import { type CrashState, digestOf } from './plan.ts';
import { isInFirstStart, type Moment, type Recording } from './recording.ts';
import { invocationOf } from './script.ts';
import { type Failure, type StoreRun, usualWait } from './session.ts';
import type { Sites } from './sites.ts';

const kill: Crash = { kind: 'kill' };

/** The cause if a store answers before it has written all that it needs. */
export const earlyAnswer = 'kill/answer';

export interface Cause {
  /** Such as `power/rename:log`. */
  readonly name: string;
  /** The simplest state that was seen to fail. */
  readonly example: CrashState;
  /** The same crash at the earliest moment at which it was seen to fail. */
  readonly earliest: CrashState;
}

/** Returns a function that finds the cause of a failed state. */
export function createCauseSearch(
  run: StoreRun,
  recording: Recording,
  sites: Sites,
): (state: CrashState, failure: Failure) => Promise<Cause> {
  const moments = recording.moments.filter((moment) => !isInFirstStart(moment));
  const results = new Map<string, Failure | undefined>();

  function keyOf(moment: Moment, crash: Crash): string {
    const disk = diskAfter(PageCache.after(recording.trace, moment.count), crash);
    return [moment.step, moment.isAnswered, isTorn(crash), digestOf(disk)].join();
  }

  /**
   * Tries a crash, and resolves to whether its failure can explain the original one. A known wrong answer explains no other failure, and
   * the harm of a try's own kill explains none that showed before that kill.
   */
  async function fails(position: number, crash: Crash, original: Failure): Promise<boolean> {
    const moment = moments[position];
    if (moment === undefined) return false;
    const key = keyOf(moment, crash);
    if (!results.has(key)) {
      const { failure } = await checkState(run, recording, { moment, crash }, usualWait(run));
      results.set(key, failure);
    }
    const result = results.get(key);
    if (result === undefined || (result.mayBeKnown && !original.mayBeKnown)) return false;
    return original.followsOwnKill || !result.followsOwnKill;
  }

  /** If a kill does harm from an answer on, the cause is what was not yet written. The operation before the answer is chance. */
  const siteOf = ({ operation, count }: Moment, crash: Crash): string =>
    crash.kind === 'kill' && operation.kind === 'send' ? 'answer' : sites.causeBefore(count);

  /** The steps back double until one passes, and then halve, until only one site is left. */
  async function causeAt(position: number, crash: Crash, original: Failure): Promise<Cause> {
    const siteNames = moments.map((moment) => siteOf(moment, crash));
    let [passing, failing] = [crash.kind === 'torn-kill' ? position - 1 : -1, position];
    const sitesLeft = (): number => new Set(siteNames.slice(passing + 1, failing + 1)).size;
    for (let stride = 1; sitesLeft() > 1; stride *= 2) {
      const earlier = Math.max(failing - stride, Math.ceil((passing + failing) / 2));
      const hasFailed = await fails(earlier, crash, original);
      if (hasFailed) failing = earlier;
      else passing = earlier;
    }
    return {
      name: `${classOf(crash)}/${siteNames[failing]}`,
      example: { moment: itemAt(moments, position), crash },
      earliest: { moment: itemAt(moments, failing), crash },
    };
  }

  /** If the store answers early, a try's own kill can fail any state, which must not give the finding its name. */
  async function causeOfOwnKill(original: Failure): Promise<Cause | undefined> {
    const direct = { ...original, followsOwnKill: false };
    for (const answer of lastAnswers(recording)) {
      const position = moments.indexOf(answer);
      const hasFailed = await fails(position, kill, direct);
      if (!hasFailed || results.get(keyOf(answer, kill))?.anomaly.name !== original.anomaly.name) continue;
      const cause = await causeAt(position, kill, direct);
      if (cause.name === earlyAnswer) return cause;
    }
    return undefined;
  }

  return async ({ moment, crash }, failure) => {
    results.set(keyOf(moment, crash), failure);
    const ofOwnKill = failure.followsOwnKill ? await causeOfOwnKill(failure) : undefined;
    if (ofOwnKill !== undefined) return ofOwnKill;
    const position = moments.indexOf(moment);
    for (const [at, simpler] of simplerThan(position, crash)) {
      const hasFailed = await fails(at, simpler, failure);
      if (hasFailed) return causeAt(at, simpler, failure);
    }
    return causeAt(position, crash, failure);
  };
}

/** A tear lies between all of the data and none of it. */
function simplerThan(position: number, crash: Crash): [position: number, Crash][] {
  const simpler: [number, Crash][] = [[position, kill]];
  if (crash.kind === 'torn-kill') simpler.push([position - 1, kill]);
  else if ('offset' in crash) simpler.push([position, { kind: 'power-without', file: crash.file }]);
  return simpler;
}

/** A full disk may do no more than end the work at its write, or leave the harm to the kill that follows the answer. */
export function killsAround(write: Moment, { moments }: Recording): CrashState[] {
  const before = moments[moments.indexOf(write) - 1];
  const answer = moments.find(({ step, operation }) => step === write.step && operation.kind === 'send');
  return [before, write, answer]
    .filter((moment) => moment !== undefined)
    .filter((moment) => !isInFirstStart(moment))
    .map((moment) => ({ moment, crash: kill }));
}

/** Those to a small write and to a large one, as each try makes before its kill. */
function lastAnswers({ moments, steps }: Recording): Moment[] {
  const answers = moments.filter(({ operation }) => operation.kind === 'send');
  return ['add', 'add-large'].flatMap((move) => answers.findLast(({ step }) => steps[step]?.move === move) ?? []);
}

/** Requests share the code that writes a file. A start, a stop or a hook is one piece of work on many files. */
export function causeOfFullDisk(write: Moment, { steps, history }: Recording, sites: Sites): string {
  const step = itemAt(steps, write.step);
  const isOnManyFiles = step.move === 'start' || step.move === 'stop' || step.move === 'compact';
  return `disk-full/${isOnManyFiles ? invocationOf(history, step).action : sites.causeBefore(write.count)}`;
}

function classOf(crash: Crash): string {
  if (isTorn(crash)) return 'torn';
  return isKill(crash) ? 'kill' : 'power';
}

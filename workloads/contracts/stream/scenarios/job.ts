/** Drives a stream job: sends events of several keys, closes their windows, and waits for the results. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import { maxOf } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { noiseOf } from '../../parts/limits.ts';
import { requireRunning } from '../../parts/pipeline.ts';
import { recoveryTime } from '../../parts/restarts.ts';
import { nodesNamed } from '../../parts/validation.ts';
import type { Promises } from '../options.ts';
import { eventsOf, geometryOf, isShort, mayLose, rowsOf, waitsForResults, windowsOf } from '../rules/windows.ts';

export interface Job
  extends StepControls,
    EventClock,
    ReturnType<typeof geometryOf>,
    Pick<Given<Promises>, 'promises' | 'has'> {
  readonly keys: readonly string[];
  readonly processors: readonly NodeId[];
  /** How long a step is repeated before the scenario gives up. */
  readonly patience: Nanos;
  /** How long a processor may take to come back after a crash. */
  readonly recovery: Nanos;
}

/** Event time, in milliseconds. It passes like real time, except that it skips the rest of a window. */
interface EventClock {
  time(): number;
  skipTo(later: number): void;
}

/** 2025-01-01, so that a seed always gives the same events. */
const firstTime = 1_735_689_600_000;
const minKeys = 3;
const maxAmount = 99;
/** Such an event moves the watermark, and changes no sum. */
const noAmount = 0;
/** On top of the promised times. If it is too short, a job that starts slowly is inconclusive. */
const sparePatience = seconds(30);
/** On top of `emitsWithin`. If it is too short, `getsResult` moves on to a new window before each result. */
const spareResultTime = seconds(2);
/** The steps wait this much longer for a window than the model does, or they could end before its loss is proven. */
const spareLossTime = seconds(1);
const retryPause = milliseconds(200);
/** More events would only lengthen the history. With far fewer, the watermark would not advance between them. */
const flowPace = { minPause: milliseconds(150), maxRounds: 30 };
/** The pause between reads, as a share of the wait so far. Each read has all windows, so a long wait must not make many. */
const readBackoff = 1 / 8;

export function jobOf(controls: StepControls, { promises, service, has }: Given<Promises>): Job {
  const keyCount = Math.max(minKeys, controls.clientNodes.length);
  return {
    ...controls,
    ...geometryOf(promises),
    ...createClock(controls),
    promises,
    has,
    keys: Array.from({ length: keyCount }, (_, index) => `k${index + 1}`),
    processors: nodesNamed(service, 'processors', promises.processors),
    // `emitsWithin` passes once before a window closes, and once after.
    patience: sparePatience + 2 * promises.emitsWithin,
    recovery: recoveryTime(service),
  };
}

/** A key always goes to the same node. */
export function emitOne(
  job: Job,
  key: string,
  time: number,
  amount = job.random.int(1, maxAmount),
): Promise<Operation> {
  const { keys, clientNodes } = job;
  const node = clientNodes[keys.indexOf(key) % clientNodes.length];
  assert(node !== undefined, 'each key of a job has a client node');
  return job.send({ action: 'emit', key, input: { time, amount }, node });
}

/** One event for each key, because each key or source may have its own watermark. */
export const emit = (job: Job, time = job.time(), amount?: number): Promise<Operation[]> =>
  Promise.all(job.keys.map((key) => emitOne(job, key, time, amount)));

/** Emits at a steady pace, and at least once. */
export async function emitFor(job: Job, duration: Nanos, amount?: number): Promise<void> {
  const end = job.now() + duration;
  do {
    await emit(job, job.time(), amount);
    await job.sleep(Math.max(flowPace.minPause, duration / flowPace.maxRounds));
  } while (job.now() < end);
}

/** Resolves to the time of events that were all acknowledged. */
export const emitUntilAcknowledged = (job: Job): Promise<number> =>
  job.until(job.patience, '`emit` did not succeed on every client node', async () => {
    const time = job.time();
    const events = await emit(job, time);
    if (events.every(isOk)) return time;
    await job.sleep(retryPause);
    return undefined;
  });

/** Waits first: a skip in one partition must not make the events late that are still on their way in another. */
export async function closeWindows(job: Job): Promise<void> {
  const from = job.now();
  await emitFor(job, job.promises.emitsWithin, noAmount);
  await job.sleep(noiseOf(job.soFar(), { from, to: job.now() }));
  job.skipTo(job.closingTime(job.lastStart(job.time())));
}

/** Sends events, and waits a while for the result of their own window. */
export async function getsResult(job: Job, afterRead?: () => void): Promise<true | undefined> {
  const ownStart = job.lastStart(await emitUntilAcknowledged(job));
  await closeWindows(job);
  return job.within(spareResultTime + job.promises.emitsWithin, async () => {
    const read = await poll(job);
    afterRead?.();
    return rowsOf(read).some(({ start, sum }) => start === ownStart && sum > 0);
  });
}

/** Adds events, closes all windows, and waits for their results. */
export async function collect(job: Job): Promise<void> {
  await emitUntilAcknowledged(job);
  // The read before a new result shows that the processors are back.
  await poll(job);
  await closeWindows(job);
  if (mayLose(job.soFar(), job.promises)) {
    await job.until(job.patience, 'no new window got a result', () => getsResult(job));
    return;
  }
  const closedAt = job.now();
  await job.until(job.patience + job.recovery, 'the results did not become complete', async () => {
    await job.sleep(readBackoff * (job.now() - closedAt));
    const read = await poll(job);
    requireRunning(job, job.processors);
    return isOk(read) && hasAllResults(job, read);
  });
}

/** Gives up if a window is so late that its events are lost. */
function hasAllResults({ soFar, giveUp, promises, recovery }: Job, read: Operation): boolean {
  const short = windowsOf(soFar(), promises, [read]).filter(isShort);
  if (short.length === 0) return true;
  if (short.every(({ dueAt }) => read.calledAt - dueAt < promises.emitsWithin)) return false;
  const { isOverdue } = waitsForResults(soFar(), recovery);
  const lost = short.find(({ dueAt }) => isOverdue(dueAt, read.calledAt, promises.emitsWithin + spareLossTime));
  if (lost !== undefined) giveUp(`${lost.name} stayed incomplete`);
  return false;
}

/** Moves the watermark, and reads the results. */
async function poll(job: Job): Promise<Operation> {
  await emitFor(job, 0, noAmount);
  return job.send({ action: 'results', input: null });
}

function createClock({ soFar, now }: StepControls): EventClock {
  const toMs = (at: Nanos): number => Math.floor(at / milliseconds(1));
  // The recovery phase goes on from the time that the steps have reached.
  const earlierOffsets = eventsOf(soFar()).map(({ time, operation }) => time - toMs(operation.calledAt));
  let offset = maxOf([firstTime, ...earlierOffsets]);
  const time = (): number => offset + toMs(now());
  return {
    time,
    skipTo(later) {
      offset += Math.max(0, later - time());
    },
  };
}

/** What all stream scenarios share: a clock for event time, events of several keys, the wait for the results, and the recovery. */

import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { RecoveryControls, StepControls } from '../../../harness/core/model/steps.ts';
import type { Nanos, NodeId, Operation } from '../../../harness/core/model/types.ts';
import { Refusal } from '../../../harness/core/util/errors.ts';
import type { Given, ScenarioDefinition } from '../parts/definition.ts';
import { isOk, successesOf } from '../parts/history.ts';
import { recoverHook } from '../parts/hooks.ts';
import { noiseOf } from '../parts/limits.ts';
import { accepting202, mustResume, requireRunning } from '../parts/pipeline.ts';
import { recoveryTime } from '../parts/restarts.ts';
import { maxOf } from '../parts/sorted.ts';
import { tryOut } from '../parts/try-out.ts';
import { nodesNamed } from '../parts/validation.ts';
import { countsEvents } from './model.ts';
import type { Promises } from './options.ts';
import { eventsOf, geometryOf, hasResult, isShort, mayLose, rowsOf, waitsForResults, windowsOf } from './windows.ts';

export type Job = ReturnType<typeof jobOf>;

interface StreamScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** About how often it waits for a checkpoint, a restart and the results. */
  readonly rounds: number;
  nemeses(promises: Promises): readonly string[];
  steps(job: Job): Promise<string>;
}

export const scenario = ({ rounds, nemeses, steps, ...rest }: StreamScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan: (given) => ({
    duration:
      seconds(1) +
      given.promises.emitsWithin +
      rounds * (seconds(2) + checkpointWait(given.promises) + given.promises.emitsWithin),
    nemeses: nemeses(given.promises),
    adapt: accepting202('emit', 'checkpoint'),
    shows: ['delivery', 'emitsWithin'],
    async steps(controls) {
      const job = jobOf(controls, given);
      await warmUp(job);
      return steps(job);
    },
  }),
});

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe, giveUp } = controls;
  const { promises, service } = given;
  if (!successesOf(soFar(), 'results').some(hasResult)) return;
  await mustServe(() => ({ action: 'results', input: null }));
  const recovery = recoveryTime(service);
  if (countsEvents(promises, recovery).check(soFar()).valid === 'invalid') giveUp('the results were already wrong');
  // Only events move the watermark, so the open windows cannot be awaited in silence.
  const job = jobOf(controls, given);
  const sources = new Map(successesOf(soFar(), 'emit').map(({ key = '', node }) => [key, node]));
  for (const [key, node] of sources) {
    await mustServe(() => ({ action: 'emit', key, node, input: { time: job.time(), amount: 0 } }));
  }
  const output = { work: 'the output of results', nodes: job.processors, limit: recovery + 2 * promises.emitsWithin };
  await (mayLose(soFar(), promises) ? mustResume(controls, output, job.getsResult) : job.collect());
  await recoverHook(controls, 'checkpoint', recovery);
}

export const checkpointWait = ({ checkpointInterval = 0 }: Promises): Nanos =>
  milliseconds(300) + 1.5 * checkpointInterval;

/** 2025-01-01, so that a seed always gives the same events. */
const firstTime = 1_735_689_600_000;

function jobOf(controls: StepControls, { promises, service, has }: Given<Promises>) {
  const { send, sleep, soFar, now, until, giveUp, random, clientNodes } = controls;
  const geometry = geometryOf(promises);
  const keys = Array.from({ length: Math.max(3, clientNodes.length) }, (_, index) => `k${index + 1}`);
  const patience = seconds(30) + 2 * promises.emitsWithin;
  const processors = nodesNamed(service, 'processors', promises.processors);
  // The recovery phase goes on from the time that the steps have reached.
  let offset = maxOf([
    firstTime,
    ...eventsOf(soFar()).map(({ time, operation }) => time - Math.floor(operation.calledAt / 1e6)),
  ]);
  /** Event time passes like real time, except that it skips the rest of a window. */
  const time = (): number => offset + Math.floor(now() / 1e6);
  const skipTo = (later: number): void => {
    offset += Math.max(0, later - time());
  };
  const emitOne = (key: string, at: number, amount = random.int(1, 99)): Promise<Operation> =>
    send({
      action: 'emit',
      key,
      input: { time: at, amount },
      node: clientNodes[keys.indexOf(key) % clientNodes.length] as NodeId,
    });
  /** One event for each key, because each key or source may have its own watermark. */
  const emit = (at = time(), amount?: number): Promise<Operation[]> =>
    Promise.all(keys.map((key) => emitOne(key, at, amount)));
  async function flow(duration: Nanos, amount?: number): Promise<void> {
    const end = now() + duration;
    do {
      await emit(time(), amount);
      await sleep(Math.max(milliseconds(150), duration / 30));
    } while (now() < end);
  }
  async function poll(): Promise<Operation> {
    await flow(0, 0);
    return send({ action: 'results', input: null });
  }
  /** Waits first: a skip in one partition must not make the events late that are still on their way in another. */
  async function close(): Promise<void> {
    const from = now();
    await flow(promises.emitsWithin, 0);
    await sleep(noiseOf(soFar(), { from, to: now() }));
    skipTo(geometry.closingTime(geometry.lastStart(time())));
  }
  /** Resolves to the time of events that were all acknowledged. */
  const insist = (): Promise<number> =>
    until(patience, '`emit` did not succeed on every client node', async () => {
      const at = time();
      return (await emit(at)).every(isOk) ? at : sleep(milliseconds(200)).then(() => undefined);
    });
  /** Sends events, and waits a while for the result of their own window. */
  async function getsResult(afterRead?: () => void): Promise<true | undefined> {
    const own = geometry.lastStart(await insist());
    await close();
    return controls.within(seconds(2) + promises.emitsWithin, async () => {
      const read = await poll();
      afterRead?.();
      return rowsOf(read).some(({ start, sum }) => start === own && sum > 0);
    });
  }
  return {
    ...controls,
    ...geometry,
    promises,
    has,
    time,
    skipTo,
    emit,
    flow,
    close,
    insist,
    getsResult,
    keys,
    emitOne,
    patience,
    processors,
    /** Adds events, closes all windows, and waits for their results. */
    async collect(): Promise<void> {
      await insist();
      // The read before a new result shows that the processors are back.
      await poll();
      await close();
      if (mayLose(soFar(), promises)) return void (await until(patience, 'no new window got a result', getsResult));
      const closedAt = now();
      await until(patience + recoveryTime(service), 'the results did not become complete', async () => {
        // Each read has all windows, so a long wait must not make many.
        await sleep((now() - closedAt) / 8);
        const read = await poll();
        requireRunning(controls, processors);
        if (!isOk(read)) return false;
        const short = windowsOf(soFar(), promises, [read]).filter(isShort);
        if (short.every(({ dueAt }) => read.calledAt - dueAt < promises.emitsWithin)) return short.length === 0;
        const { isOverdue } = waitsForResults(soFar(), recoveryTime(service));
        const lost = short.find(({ dueAt }) => isOverdue(dueAt, read.calledAt, promises.emitsWithin + seconds(1)));
        return lost !== undefined && giveUp(`${lost.name} stayed incomplete`);
      });
    },
  };
}

/** Sees a window get its result, so that a wrong unit or window length in the config is not blamed on the service. */
async function warmUp(job: Job): Promise<void> {
  await tryOut(job, () => ({ action: 'emit', key: 'k1', input: { time: job.time(), amount: 0 } }));
  await tryOut(job, () => ({ action: 'results', input: null }));
  // An event near the start of a window would also fit a shorter or a longer one.
  job.skipTo(job.lastStart(job.time()) + Math.floor(1.6 * job.step));
  const refuseStrays = (): void => {
    const windows = windowsOf(job.soFar(), job.promises);
    const stray = windows.find(({ operations }) => operations.length === 0);
    if (stray === undefined) return;
    throw new Refusal(
      `The operation \`results\` returned ${stray.name}, but the first event belongs to ${windows[0]?.name}.`,
      'Check `window` and `slide`, that `start` is in milliseconds, and that the job uses the `time` of each event.',
    );
  };
  const otherwise = 'no window got a result (check `lateness`, and that no partition is idle)';
  await job.until(job.patience, otherwise, () => job.getsResult(refuseStrays));
}

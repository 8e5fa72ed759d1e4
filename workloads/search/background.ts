/** Work that goes on beside the steps: clients, and hooks at random times. */
import { milliseconds } from '../../harness/core/model/define.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Nanos } from '../../harness/core/model/types.ts';

/** Something to repeat. */
export interface Activity {
  /** How long to wait before the next time. */
  pause(): Nanos;
  perform(): Promise<unknown>;
}

/** Calls one of the user's hooks. The service may refuse it. */
export type RandomHook = () => Promise<unknown>;

/** How soon a pause ends when the work is done. */
const pollInterval = milliseconds(50);

/** Repeats each activity until `work` ends or calls `stop`, and waits for the repetitions that have begun. */
export async function alongside<Result>(
  { now, sleep }: StepControls,
  activities: readonly Activity[],
  work: (stop: () => void) => Promise<Result>,
): Promise<Result> {
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
  };
  async function repeat({ pause, perform }: Activity): Promise<void> {
    while (!isStopped) {
      const due = now() + Math.max(1, pause());
      while (!isStopped && now() < due) await sleep(Math.min(pollInterval, due - now()));
      if (!isStopped) await perform();
    }
  }
  const [result] = await Promise.all([work(stop).finally(stop), ...activities.map(repeat)]);
  return result;
}

/** Calls one hook at a time. The seed decides how often. */
export function atRandom({ random, vary }: StepControls, hooks: readonly RandomHook[]): Activity[] {
  if (hooks.length === 0) return [];
  const meanPause = milliseconds(vary(100, 300, 1000));
  return [{ pause: () => random.exponential(meanPause), perform: () => random.pick(hooks)() }];
}

/** Runs a script while hooks are called at random. One seed in four calls none, because a hook can also hide a bug. */
export function withBackgroundHooks<Result>(
  controls: StepControls,
  hooks: readonly RandomHook[],
  script: () => Promise<Result>,
): Promise<Result> {
  const callsHooks = controls.vary(false, true, true, true);
  return callsHooks ? alongside(controls, atRandom(controls, hooks), script) : script();
}

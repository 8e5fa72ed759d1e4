import { milliseconds } from '../core/model/define.ts';
import type { Controls } from '../core/model/driver.ts';

const pollInterval = milliseconds(25);

/** Waits on the run's clock, so that Ctrl-C ends the wait. */
export async function untilSettled<Result>({ sleep }: Controls, pending: Promise<Result>): Promise<Result> {
  let isSettled = false;
  const notice = (): void => {
    isSettled = true;
  };
  pending.then(notice, notice);
  while (!isSettled) await sleep(pollInterval);
  return pending;
}

import { expect, it } from 'vitest';
import { milliseconds, seconds } from '../../core/model/define.ts';
import { createPatience } from './patience.ts';

/** Waits for 10 s on a host that stalls once in each 40 ticks. */
async function waitWithStalls(stall: number) {
  let [now, ticks] = [0, 0];
  const sleep = async (time: number): Promise<void> => {
    await null;
    now += time + (++ticks % 40 === 0 ? stall : 0);
  };
  const patience = createPatience({ world: 'docker', now: () => now, sleep });
  const deadline = patience.deadlineIn(seconds(10));
  while (!deadline.hasPassed()) await null;
  patience.stop();
  return { seconds: Math.round(deadline.waited() / 1e9), wasHostTooBusy: deadline.wasHostTooBusy() };
}

it('ends at the limit on an idle host', async () => {
  expect(await waitWithStalls(0)).toEqual({ seconds: 10, wasHostTooBusy: false });
});

it('makes up for the stalls of a busy host', async () => {
  expect(await waitWithStalls(milliseconds(100))).toEqual({ seconds: 14, wasHostTooBusy: false });
});

it('ends without a decision on a host that is too busy', async () => {
  expect(await waitWithStalls(seconds(1))).toEqual({ seconds: 40, wasHostTooBusy: true });
});

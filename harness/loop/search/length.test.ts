import { expect, it } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import { noEffort } from './cost.ts';
import { lengthOfTrial } from './length.ts';

/** Two trials, whose rounds took 1 s of CPU time for 10 s of simulated time. */
const peersWith = (startMs: number) => ({
  ...noEffort,
  trials: 2,
  startMs: 2 * startMs,
  cpuMs: 2 * startMs + 2000,
  simulated: seconds(20),
});

it.each([
  ['the first trial is short', noEffort, 600, undefined],
  ['so is one with a cheap start', peersWith(1500), 600, undefined],
  ['after a dear start, the rounds get four times its cost', peersWith(10_000), 600, seconds(400)],
  ['but no more than the search has left', peersWith(10_000), 15, seconds(50)],
  ['and no less than a short trial', peersWith(10_000), 5, undefined],
])('%s', (_, peers, secondsLeft, length) => {
  expect(lengthOfTrial(peers, seconds(secondsLeft))).toBe(length);
});

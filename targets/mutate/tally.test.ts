import { expect, it } from 'vitest';
import { createTally, type Trial } from './tally.ts';

/** Runs trials until the tally stops. The seed of each is its index. */
function outcomeOf(...results: readonly Trial['result'][]) {
  const tally = createTally();
  results.some((result, seed) => tally.add({ pattern: 'p', flaw: 'f', seed }, { result, differs: true }));
  const { status, detectedBy, run, runs } = tally.outcome();
  return [status, detectedBy, run?.seed, runs];
}

it('keeps looking for a client-visible violation after a white-box one', () => {
  expect(outcomeOf('white-box', 'passed', 'client-checker', 'passed')).toEqual(['convicted', 'client-checker', 2, 3]);
  expect(outcomeOf('passed', 'white-box', 'white-box', 'passed')).toEqual(['convicted', 'white-box', 1, 4]);
  expect(outcomeOf('white-box', 'crash', 'passed')).toEqual(['convicted', 'white-box', 0, 2]);
});

it('counts inconclusive runs as a detection only if they are the majority', () => {
  expect(outcomeOf('passed', 'inconclusive', 'passed')).toEqual(['unknown', undefined, 1, 3]);
  expect(outcomeOf(...Array(5).fill('inconclusive'))).toEqual(['unjudged', 'inconclusive', 0, 3]);
});

it('stops at an error and does not count it as a detection', () => {
  expect(outcomeOf('inconclusive', 'error', 'client-checker')).toEqual(['error', undefined, 1, 2]);
});

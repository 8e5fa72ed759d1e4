import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import { UnknownPath } from '#harness/core/util/errors';
import type { StartUp } from './model.ts';
import { createPathCheck } from './wrong-path.ts';

const notFound = new UnknownPath('/status returned HTTP 404');

function setUp(isSimulated: boolean) {
  const told: string[] = [];
  let now = 0;
  const parts = { clock: { isSimulated, now: () => now }, progress: (text: string) => told.push(text) };
  const check = createPathCheck(parts as unknown as StartUp, 'inspect');
  function answer(error: Error, at: number): void {
    now = seconds(at);
    check(error);
  }
  return { told, answer };
}

it('names the key at the first 404, and lets a container go on starting', () => {
  const { told, answer } = setUp(false);
  answer(notFound, 0);
  answer(notFound, 100);
  expect(told).toEqual([expect.stringContaining('Change `inspect`')]);
});

it('gives a simulated node up only if it keeps answering so', () => {
  const { answer } = setUp(true);
  answer(notFound, 0);
  answer(new Error('HTTP 503'), 10);
  answer(notFound, 20);
  expect(() => answer(notFound, 35)).toThrow('/status returned HTTP 404.');
});

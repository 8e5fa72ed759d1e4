import { expect, test } from 'vitest';
import { createTurns } from './turns.ts';

test('work runs by rank, and what follows from finished work can overtake the rest', async () => {
  const turns = createTurns(1);
  const order: string[] = [];
  const take = (rank: number, name: string) => turns.take(rank, async () => order.push(name));
  await Promise.all([take(2, 'last'), take(0, 'first').then(() => take(-1, 'follow-up')), take(0, 'second')]);
  expect(order).toEqual(['first', 'follow-up', 'second', 'last']);
});

test('no more work runs at a time than there are places, and an error frees its place', async () => {
  const turns = createTurns(2);
  const running = { now: 0, most: 0 };
  const work = async (): Promise<never> => {
    running.most = Math.max(running.most, ++running.now);
    await new Promise(setImmediate);
    running.now--;
    throw new Error('failed');
  };
  await Promise.allSettled([1, 2, 3, 4, 5].map((rank) => turns.take(rank, work)));
  expect(running).toEqual({ now: 0, most: 2 });
});

test('work that is no longer needed is dropped', async () => {
  const turns = createTurns(1);
  let isNeeded = true;
  const first = turns.take(0, async () => {
    isNeeded = false;
  });
  const second = turns.take(
    1,
    async () => 'ran',
    () => isNeeded,
  );
  expect(await Promise.all([first, second])).toEqual([undefined, undefined]);
});

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { createLane } from './lane.ts';

test('tasks do not overlap, urgent tasks go first, and a failure affects only its own task', async () => {
  const lane = createLane();
  const events: string[] = [];
  const work = (name: string) => async (): Promise<void> => {
    events.push(`${name} begins`);
    await sleep(1);
    events.push(`${name} ends`);
  };
  const failing = async (): Promise<void> => {
    throw new Error('it broke');
  };
  const all = [lane.add(work('inject 1')), lane.add(work('inject 2')), lane.add(work('heal'), true)];
  await expect(lane.add(failing, true)).rejects.toThrow('it broke');
  await Promise.all(all);
  expect(events.map((line) => line.split(' begins')[0])).toEqual([
    ...['inject 1', 'inject 1 ends', 'heal', 'heal ends', 'inject 2', 'inject 2 ends'],
  ]);
  await lane.add(work('later'));
  expect(events.at(-1)).toBe('later ends');
});

test('only tasks with different subjects overlap', async () => {
  const lane = createLane();
  const running = new Set<number>();
  const seen: number[][] = [];
  const work = (number: number) => async (): Promise<void> => {
    seen.push([...running.add(number)]);
    await sleep(1);
    running.delete(number);
  };
  await Promise.all(['n1', 'n2', undefined, 'n1', 'n1'].map((subject, at) => lane.add(work(at), false, subject)));
  expect(seen).toEqual([[0], [0, 1], [2], [3], [4]]);
});

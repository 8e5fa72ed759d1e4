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

import { expect, test } from 'vitest';
import { fakeEnvironment } from './environment.fixture.ts';
import { createService } from './service.ts';

const ms = 1_000_000;

test('runs jobs in order, at most `workers` at a time, each for its cost', () => {
  const { environment, wait } = fakeEnvironment();
  const service = createService(environment, { workers: 2 });
  const done: string[] = [];
  for (const name of ['a', 'b', 'c']) expect(service.submit(10 * ms, () => done.push(name))).toBe(true);
  expect([service.busy(), service.waiting()]).toEqual([2, 1]);
  wait(10);
  expect(done.toSorted()).toEqual(['a', 'b']);
  expect([service.busy(), service.waiting()]).toEqual([1, 0]);
  wait(10);
  expect(done.at(-1)).toBe('c');
  expect(service.busy()).toBe(0);
});

test('rejects jobs while the queue is full', () => {
  const { environment, wait } = fakeEnvironment();
  const service = createService(environment, { workers: 1, queue: 1 });
  let done = 0;
  const submit = (): boolean => service.submit(10 * ms, () => done++);
  expect([submit(), submit(), submit()]).toEqual([true, true, false]);
  wait(10);
  expect(submit()).toBe(true);
  wait(20);
  expect(done).toBe(3);
});

test('drops stale jobs at no cost', () => {
  const { environment, wait } = fakeEnvironment();
  const service = createService(environment, { workers: 1 });
  const done: string[] = [];
  service.submit(10 * ms, () => done.push('first'));
  service.submit(
    1000 * ms,
    () => done.push('stale'),
    () => true,
  );
  service.submit(10 * ms, () => done.push('last'));
  wait(20);
  expect(done).toEqual(['first', 'last']);
});

import { expect, test } from 'vitest';
import { boundedStacks, foldStacks } from './fold-stacks.ts';
import type { ThreadStack } from './inside.ts';

const thread = (name: string, state: string, ...names: string[]): ThreadStack => ({
  name,
  state,
  frames: names.map((one) => ({ name: one })),
});

test('threads with equal stacks are folded, even if the numbers in their names differ', () => {
  const threads = [
    thread('pool-1', 'WAITING', 'f'),
    thread('pool-2', 'WAITING', 'f'),
    thread('pool-3', 'WAITING', 'g'),
  ];
  expect(foldStacks(threads).map(({ count, title }) => [count, title])).toEqual([
    [2, 'pool-N [WAITING]'],
    [1, 'pool-3 [WAITING]'],
  ]);
});

test('waits for locks and channels come before idle loops, and the runtime comes last', () => {
  const inDependency = { name: 'example.com/queue.Take', place: 'example.com/queue@v1.0.0/queue.go:1' };
  const threads = [
    thread('runtime', 'sync.Mutex.Lock', 'net/http.(*conn).serve', 'created by main.main'),
    thread('poller', 'IO wait', 'net.Accept', 'main.main'),
    thread('loop', 'select', 'main.loop'),
    { name: 'dependency', state: 'chan receive', frames: [inDependency] },
    thread('channel', 'chan receive', 'main.apply'),
    thread('lock', 'futex', 'std::sys::sync::mutex::futex::Mutex::lock_contended', 'server::apply'),
  ];
  const order = foldStacks(threads).map(({ title }) => title.split(' ')[0]);
  expect(order).toEqual(['lock', 'channel', 'dependency', 'loop', 'poller', 'runtime']);
});

test('bounded stacks still count every thread', () => {
  const frames = Array.from({ length: 500 }, () => ({ name: 'f'.repeat(5000) }));
  const groups = Array.from({ length: 100 }, () => ({ count: 2, title: 'goroutine', frames }));
  const bounded = boundedStacks({ node: 'n1', at: 0, groups });
  expect(bounded.groups.reduce((sum, { count }) => sum + count, 0)).toBe(200);
  expect(JSON.stringify(bounded).length).toBeLessThan(300_000);
});

import { expect, test } from 'vitest';
import { stallNote } from '../../harness/core/model/types.ts';
import { event, historyOf } from './history.fixture.ts';
import { longestStall, stalledDuring } from './stalls.ts';

const stall = (node: string, at: number, ms: number) => ({ ...event(node, 'note', at, stallNote), data: { ms } });

test('stalls that follow each other on one node count as one', () => {
  const longestMs = (...events: ReturnType<typeof stall>[]) => Math.round(longestStall(historyOf({ events })) / 1e6);
  expect(longestMs(stall('n1', 0, 100), stall('n1', 100, 50))).toBe(150);
  expect(longestMs(stall('n1', 0, 100), stall('n1', 0, 50))).toBe(150);
  expect(longestMs(stall('n1', 0, 100), stall('n1', 101, 50))).toBe(100);
  expect(longestMs(stall('n1', 0, 100), stall('n2', 100, 50))).toBe(100);
});

test('the stalled time of an interval can be limited to some nodes', () => {
  const events = [stall('n1', 0, 10), stall('n2', 5, 20), stall('n1', 500, 40)];
  const history = historyOf({ header: { nodes: ['n1', 'n2'] }, events });
  const interval = { from: 8e6, to: 100e6 };
  expect(Math.round(stalledDuring(history, interval) / 1e6)).toBe(30);
  expect(Math.round(stalledDuring(history, interval, ['n2']) / 1e6)).toBe(20);
});

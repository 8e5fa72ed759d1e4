import { expect, test } from 'vitest';
import { type Draft, historyOf, info, names, ok } from '../../../checkers/lib/history.fixture.ts';
import { type WindowsOptions, windows } from './checkers/windows.ts';

const event = (at: number, amount: number) => ok('event', { at, amount }, null, 0, 1);
const perhaps = (at: number, amount: number) => info('event', { at, amount }, 0, 1);

function judge(options: WindowsOptions, events: readonly Draft[], sums: Record<number, number>) {
  const found = Object.entries(sums).map(([start, sum]) => [Number(start), sum]);
  return names(windows(options).check(historyOf({ operations: [...events, ok('windows', null, found, 8, 9)] })));
}

test('a tumbling window has each of its events once, and there are no others', () => {
  const events = [event(499, 1), event(500, 2), perhaps(501, 4)];
  expect(judge({}, events, { 0: 1, 500: 2 })).toEqual([]);
  expect(judge({}, events, { 0: 1, 500: 6 })).toEqual([]);
  expect(judge({}, events, { 0: 1 })).toEqual(['lost-events']);
  expect(judge({}, events, { 0: 2, 500: 2 })).toEqual(['counted-twice']);
  expect(judge({}, events, { 0: 1, 500: 2, 1000: 2 })).toEqual(['counted-twice']);
});

test('an event is in every sliding window that covers it', () => {
  expect(judge({ slideMs: 250 }, [event(600, 3)], { 250: 3, 500: 3 })).toEqual([]);
  expect(judge({ slideMs: 250 }, [event(600, 3)], { 500: 3 })).toEqual(['lost-events']);
});

test('an event joins two sessions, unless it may never have come', () => {
  const [options, apart] = [{ sessionGapMs: 10 }, [event(0, 1), event(10, 2)]];
  expect(judge(options, apart, { 0: 1, 10: 2 })).toEqual([]);
  expect(judge(options, [...apart, event(5, 4)], { 0: 7 })).toEqual([]);
  expect(judge(options, [...apart, event(5, 4)], { 0: 5, 10: 2 })).toContain('lost-events');
  expect(judge(options, [...apart, perhaps(5, 4)], { 0: 1, 10: 2 })).toEqual([]);
});

test('nobody knows where the windows were not read', () => {
  expect(windows().check(historyOf({ operations: [event(0, 1)] })).valid).toBe('unknown');
});

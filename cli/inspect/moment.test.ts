import { expect, test } from 'vitest';
import type { History } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { stepNote } from '../../harness/core/search/round.ts';
import { momentIn } from './moment.ts';

const history = {
  endedAt: 9e9,
  faults: [],
  operations: [{ index: 0, calledAt: 2e9, completion: { type: 'fail' } }],
  events: [{ kind: 'note', name: stepNote, at: 1e9, data: { text: 'n1 is killed.' } }],
} as unknown as History;

const timeOf = (flag: string | undefined, name?: string): number =>
  momentIn(history, flag, (): Anomaly | undefined => (name ? { name, because: '', operations: [0], at: 5 } : undefined))
    .at;

test('a moment is a time, a step, an operation or the violation', () => {
  const times = [timeOf('2.5s'), timeOf('step1'), timeOf('op0'), timeOf(undefined, 'unavailable')];
  expect(times).toEqual([2.5e9, 1e9, 2e9, 2e9]);
});

test('a run that did not recover is looked at when it ends', () => {
  expect(timeOf(undefined, 'no-recovery')).toBe(9e9);
});

test.each([
  ['10s', 'after the end'],
  ['step0', 'has 1 step'],
  ['op1', 'has 1 operation'],
  ['soon', 'does not take'],
  [undefined, 'no violation'],
])('%s is refused', (flag, message) => {
  expect(() => timeOf(flag)).toThrow(message);
});

import { describe, expect, test } from 'vitest';
import { event, historyOf, names, note } from '../lib/history.fixture.ts';
import { stateMachine } from './state-machine.ts';

const edges = [
  ['Closed', 'Open'],
  ['Open', 'HalfOpen'],
  ['HalfOpen', 'Closed'],
  ['HalfOpen', 'Open'],
] as const;

const move = (from: string, to: string, at: number, instance = 'd1', node = 'c1') =>
  note(node, 'breaker', { from, to, instance }, at);

const check = (events: Parameters<typeof historyOf>[0]['events'] = []) =>
  stateMachine({ event: 'breaker', initial: 'Closed', edges }).check(historyOf({ events }));

test('passes without any transition', () => {
  expect(check().valid).toBe('valid');
});

test('passes every allowed transition', () => {
  const events = [
    move('Closed', 'Open', 1),
    move('Open', 'HalfOpen', 2),
    move('HalfOpen', 'Open', 3),
    move('Open', 'HalfOpen', 4),
    move('HalfOpen', 'Closed', 5),
  ];
  const verdict = check(events);
  expect(verdict.valid).toBe('valid');
  expect(verdict.summary).toContain('Open → HalfOpen 2×');
});

describe('detects', () => {
  test('a transition that is not allowed', () => {
    const verdict = check([move('Closed', 'Open', 1), move('Open', 'Closed', 2)]);
    expect(names(verdict)).toEqual(['illegal-transition']);
    expect(verdict.anomalies).toHaveLength(1);
    expect(verdict.anomalies[0]?.because).toContain('c1 d1');
  });

  test('a transition from a state that the machine was not in', () => {
    expect(check([move('HalfOpen', 'Closed', 1)]).anomalies).toHaveLength(1);
    expect(check([move('Closed', 'Open', 1), move('HalfOpen', 'Closed', 2)]).anomalies).toHaveLength(1);
  });

  test('a note without `from` and `to`', () => {
    expect(check([note('c1', 'breaker', null, 1)]).valid).toBe('invalid');
  });
});

describe('passes', () => {
  test('interleaved machines on one node or several', () => {
    expect(
      check([move('Closed', 'Open', 1, 'd1'), move('Closed', 'Open', 2, 'd2'), move('Closed', 'Open', 3, 'd1', 'c2')])
        .valid,
    ).toBe('valid');
  });

  test('a return to the initial state after a restart, but only on the restarted node', () => {
    const events = [move('Closed', 'Open', 1), event('c1', 'started', 2), move('Closed', 'Open', 3)];
    expect(check(events).valid).toBe('valid');
    expect(check([move('Closed', 'Open', 1), event('c2', 'started', 2), move('Closed', 'Open', 3)]).valid).toBe(
      'invalid',
    );
  });

  test('notes with another name', () => {
    expect(check([note('c1', 'leader', { from: 'a', to: 'b' }, 1)]).valid).toBe('valid');
  });
});

import { describe, expect, test } from 'vitest';
import type { History, NodeEvent } from '../../harness/core/model/types.ts';
import { type Draft, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { kafka } from './kafka.ts';

const offsets = [0, 1, 2, 3, 4, 5];
const sent = offsets.map((offset) => ok('send', offset, offset, offset, offset + 1, { key: 'a' }));
const pollUpTo = (last: number, at: number, process: number): Draft =>
  ok('poll', ['a'], { a: offsets.slice(0, last + 1).map((offset) => [offset, offset]) }, at, at + 1, { process });
const commit = (offset: number, from: number, to = from + 5): Draft =>
  ok('commit', null, { a: offset }, from, to, { process: 10 + offset });
const read = (offset: number, at: number, node = 'n1'): Draft =>
  ok('assign', ['a'], { a: offset }, at, at + 5, { process: at, node });

function programHistory(drafts: readonly Draft[], events: readonly NodeEvent[] = []): History {
  const history = historyOf({ operations: [...sent, pollUpTo(5, 8, 1), ...drafts], events });
  return { ...history, header: { ...history.header, world: 'process' } };
}
const check = (...drafts: readonly Draft[]) => kafka().check(programHistory(drafts));
const committed = [commit(2, 10), commit(5, 20)];

test('a committed offset that goes back on one node is an anomaly', () => {
  const verdict = check(...committed, read(5, 30), read(2, 40));
  expect(names(verdict)).toEqual(['nonmonotonic-commit']);
  expect(verdict.summary).toMatch(/n1 returned the committed offset 5 for log a .*, and later 2/);
  expect(names(check(...committed, read(5, 30), read(0, 40)))).toEqual(['nonmonotonic-commit']);
});

test('another node may lag, and concurrent reads may return in any order', () => {
  expect(check(...committed, read(5, 30), read(2, 40, 'n2')).valid).toBe('valid');
  expect(check(...committed, read(5, 30), read(2, 33)).valid).toBe('valid');
});

test('a node may lag after a restart', () => {
  const reads = [read(5, 30), read(2, 50)];
  const restart = programHistory([...committed, ...reads]).operations.at(-1)?.calledAt ?? 0;
  const history = programHistory([...committed, ...reads], [{ at: restart, node: 'n1', kind: 'started' }]);
  expect(kafka().check(history).valid).toBe('valid');
});

describe('a commit of a lower offset', () => {
  const rewind = [commit(5, 20), read(5, 30), commit(2, 40), read(2, 50)];

  test('may move the offset back, and the verdict says so', () => {
    expect(check(...rewind)).toMatchObject({ valid: 'valid', summary: expect.stringContaining('--lower-commits') });
  });

  test('must not move it back with monotonicCommits', () => {
    expect(names(kafka({ monotonicCommits: true }).check(programHistory(rewind)))).toEqual(['nonmonotonic-commit']);
  });

  test('may take effect late if it is still running, or if its outcome is unknown', () => {
    expect(check(commit(2, 10, 45), commit(5, 20), read(5, 30), read(2, 40)).valid).toBe('valid');
    const timedOut = [pollUpTo(2, 10, 7), info('commit', null, 12, 15, { process: 7 })];
    expect(check(...timedOut, commit(5, 20), read(5, 30), read(2, 40)).valid).toBe('valid');
    expect(names(check(...timedOut, commit(5, 20), read(5, 30), read(1, 40)))).toEqual(['nonmonotonic-commit']);
  });

  test('does not explain an earlier read', () => {
    expect(names(check(...committed, read(5, 30), read(2, 40), commit(2, 50)))).toEqual(['nonmonotonic-commit']);
  });
});

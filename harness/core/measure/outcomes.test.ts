import { expect, it } from 'vitest';
import type { Completion, ErrorKind, Operation } from '../model/types.ts';
import { countedOperations, hasErrorKind, succeeded } from './outcomes.ts';

const ok: Completion = { type: 'ok', output: null };
const failure: Completion = { type: 'fail', error: 'no leader' };
const open: Completion = { type: 'info', error: 'still open when the run ended' };

/** The indices of the operations that count in a run that ends at 10 s. */
const counted = (...drafts: readonly Partial<Operation>[]): number[] => {
  const base = { process: 0, node: 'n1', action: 'read', input: null, calledAt: 0, completion: ok };
  const operations = drafts.map((draft, index) => ({ ...base, ...draft, index }));
  return countedOperations({ operations, endedAt: 10e9 }).map(({ index }) => index);
};

it('counts a failed precondition as a success, but no other error', () => {
  const completions: Completion[] = [
    ok,
    { type: 'fail', error: 'precondition' },
    { type: 'fail', error: 'version mismatch', kind: 'precondition' },
    { type: 'info', error: 'precondition' },
    failure,
  ];
  expect(completions.map((completion) => succeeded({ completion }))).toEqual([true, true, true, false, false]);
});

it.each<[string, ErrorKind]>([
  ['no answer in 1000 ms', 'timeout'],
  ['connect ECONNREFUSED 127.0.0.1:9', 'unreachable'],
  ['HTTP 404', 'bad-request'],
  ['not-supported: no cas here', 'unsupported'],
])('recognizes "%s" as %s unless the completion has a kind', (error, kind) => {
  expect(hasErrorKind({ type: 'fail', error }, kind)).toBe(true);
  expect(hasErrorKind({ type: 'fail', error, kind: 'other' }, kind)).toBe(false);
  expect(hasErrorKind({ type: 'fail', error: 'reworded', kind }, kind)).toBe(true);
  expect(hasErrorKind({ type: 'fail', error, kind: 'not a kind' as ErrorKind }, kind)).toBe(true);
});

it('leaves out an operation that was cut off, but not one that hung', () => {
  const drafts = [{ returnedAt: 0.4e9 }, { calledAt: 2e9, completion: open }, { calledAt: 9.9e9, completion: open }];
  expect(counted(...drafts)).toEqual([0, 1]);
});

it('counts only the last attempt of each final read, and every attempt of the load', () => {
  const attempt = (key: string, completion: Completion) => ({ key, completion, returnedAt: 1 });
  const attempts = [attempt('k0', failure), attempt('k1', failure), attempt('k0', ok), attempt('k1', failure)];
  expect(counted(...attempts.map((draft) => ({ ...draft, phase: 'final' as const })))).toEqual([2, 3]);
  expect(counted(...attempts)).toEqual([0, 1, 2, 3]);
});

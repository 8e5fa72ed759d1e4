import { expect, it } from 'vitest';
import { invariantNote, type NodeEvent } from '../../harness/core/model/types.ts';
import { historyOf } from '../lib/history.fixture.ts';
import { invariants } from './invariants.ts';

const note = (name: string): NodeEvent => ({
  at: 5_000_000,
  node: 'n2',
  kind: 'note',
  name,
  data: { invariant: 'election-safety', because: 'n2 leads term 1, which n1 led already' },
});

it('reports a recorded violation with its name and time', () => {
  const verdict = invariants().check(historyOf({ events: [note(invariantNote)] }));
  expect(verdict.valid).toBe('invalid');
  expect(verdict.anomalies).toEqual([
    { name: 'election-safety', because: 'n2 leads term 1, which n1 led already.', operations: [], at: 5_000_000 },
  ]);
});

it('ignores other notes', () => {
  expect(invariants().check(historyOf({ events: [note('leader')] })).valid).toBe('valid');
});

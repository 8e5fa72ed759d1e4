import { expect, test } from 'vitest';
import { describeCounts } from '../../core/search/count-labels.ts';
import { missedGoals } from '../../core/search/coverage.ts';
import { parseHistory } from '../history-file.ts';
import { upgradeCoverage } from './coverage.ts';

const header = { t: 'header', pitchpole: 1, target: 'kv', pattern: 'kv/generated', world: 'sim', seed: 1, variant: {} };
const rest = { nodes: ['n1', 'n2'], concurrency: 1, workload: 'steps', schedule: [] };

const read = (lines: readonly object[], more = {}) =>
  parseHistory(`${[{ ...header, ...rest, ...more }, ...lines].map((line) => JSON.stringify(line)).join('\n')}\n`, 'old')
    .history;

const fault = { t: 'strike', id: 0, nemesis: 'partition', options: {}, nodes: [], what: '', from: 1, struck: [] };

test.each([
  [{ what: '{n1 n3} | {n2}' }, { sides: [['n1', 'n3'], ['n2']] }],
  [{ what: 'db → api: cut', options: { between: 'next' } }, { link: { from: 'db', to: 'api', isOneWay: true } }],
  [{ skipped: 'no leader found' }, { lacked: 'leader' }],
  [{ skipped: 'no node has the role "db"' }, { lacked: 'role' }],
])('the words of the fault %j become data', (stored, expected) => {
  expect(read([{ ...fault, ...stored }]).faults[0]).toMatchObject(expected);
});

test('the sentence of a step names its hook', () => {
  const step = { t: 'event', at: 0, node: '?', kind: 'note', name: 'step', data: 'Now `snapshot` is called at n1.' };
  expect(read([step]).events[0]?.data).toEqual({ text: step.data, hook: 'snapshot' });
});

test.each([
  ['HTTP 429 Too many requests', {}, { status: 429 }],
  ['`delete` returned false', {}, { declined: true }],
  ['HTTP 429 Too many requests', { revision: 3 }, undefined],
])('the error %j under the header %j has the notes %j', (error, more, notes) => {
  const invoke = { t: 'invoke', index: 0, process: 0, node: 'n1', action: 'delete', input: null, at: 0 };
  const { operations } = read([invoke, { t: 'return', index: 0, at: 1, completion: { type: 'fail', error } }], more);
  expect(operations[0]?.completion.notes).toEqual(notes);
});

test('counts that were stored by their labels keep them', () => {
  const counts = { rounds: { 'of mixed faults': 2 }, hooks: { '`snapshot`': 1 }, seen: { 'leader changes': 3 } };
  const coverage = upgradeCoverage({ counts, goals: { 'no read reached n2': false }, remarks: [] });
  expect(coverage.counts.seen).toEqual({ leaderChanges: 3 });
  expect(describeCounts(coverage)).toEqual([
    'rounds: 2 of mixed faults',
    'hooks: 1 `snapshot`',
    'seen: 3 leader changes',
  ]);
  expect(missedGoals(coverage)).toEqual(['no read reached n2']);
});

import { expect, test } from 'vitest';
import { type Draft, fault, historyOf, info, ok } from '#checkers/lib/history.fixture';
import { situationWith } from '#harness/core/measure/situation';
import { situationNote } from '#harness/core/model/steps';
import type { History } from '#harness/core/model/types';
import { abstained } from '#harness/core/model/verdict';
import { decide } from '#harness/core/test/decide';
import { measuredPromises, soughtEvidence } from './evidence.ts';

const missingEvidence = (history: History) => soughtEvidence(history).filter(({ isSeen }) => !isSeen);

const unanswered = (node: string): Draft[] => [20, 30, 40].map((at) => info('write', at, at, at + 1, { node }));
const answered = (at: number): Draft => ok('write', at, null, at, at + 1, { node: 'n2' });

test.each<[string, string, Draft[]]>([
  ['clock', 'inconclusive', [answered(0), ...unanswered('n2'), answered(200)]],
  ['slow', 'inconclusive', unanswered('n1')],
  ['slow', 'pass', [...unanswered('n2'), answered(50)]],
  ['partition', 'partial', unanswered('n2')],
  ['partition', 'pass', unanswered('n1')],
  ['partition', 'pass', [...unanswered('n2'), { ...answered(50), node: 'n1' }]],
  ['kill', 'pass', unanswered('n2')],
])('timeouts under %s at n1: %s (case %#)', (nemesis, kind, operations) => {
  const faults = [fault(nemesis, ['n1'], 10, 100)];
  const history = historyOf({ operations, faults, header: { nodes: ['n1', 'n2', 'n3'] } });
  expect(decide(missingEvidence(history)).kind).toBe(kind);
});

test('a hook that never succeeds is named, unless a fault can explain each failure', () => {
  const call = fault('hook', ['n1'], 20, 30, { options: { action: 'trim' } });
  expect(missingEvidence(historyOf({ faults: [call] }))).toMatchObject([
    { kind: 'no-witness', because: expect.stringContaining('trim') },
  ]);
  expect(missingEvidence(historyOf({ faults: [fault('kill', ['n1'], 10, 100), call] }))).toEqual([]);
});

test.each([false, true])('a trial passes, and tells its search whether it saw an answer: %s', (isSeen) => {
  const history = historyOf({
    operations: isSeen ? [answered(50)] : unanswered('n1'),
    faults: [fault('slow', ['n1'], 10, 100)],
    events: [{ at: 0, node: '?', kind: 'note', name: situationNote, data: { arose: true, because: 'one round' } }],
    header: { nodes: ['n1', 'n2', 'n3'], changed: { isTrial: true } },
  });
  const verdict = situationWith(soughtEvidence).check(history);
  expect(verdict.valid).toBe('valid');
  expect(verdict.witnesses).toMatchObject([
    { lack: 'no request was answered under the fault `slow`', seen: Number(isSeen) },
  ]);
});

test('a promise that only the search measures needs a witness, and any other is only noted in a trial', () => {
  const rules = ['repairedWithin', 'failoverWithin', 'stepDownWithin'].map((name) => ({
    name,
    check: () => abstained(name, 'not measured'),
  }));
  const history = { header: { changed: { isTrial: true } } } as History;
  expect(measuredPromises(history, rules, { repairedWithin: 1, failoverWithin: 1 }, ['repairedWithin'])).toMatchObject([
    { kind: 'no-witness', isSeen: false },
    { kind: 'not-tried', isSeen: false },
  ]);
});

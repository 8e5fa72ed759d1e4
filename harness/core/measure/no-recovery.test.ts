import { expect, test } from 'vitest';
import { fault, historyOf, note, ok } from '#checkers/lib/history.fixture';
import { noRecoveryNote } from '../model/types.ts';
import { recoveryAnomalies } from './no-recovery.ts';

test.each([
  ['stream not found', true],
  ['timeout', false],
])('reads that end with "%s" after the last heal may mean that all data is lost: %s', (error, isLoss) => {
  const read = { ...ok('read', null, null, 400, 401), completion: { type: 'fail' as const, error } };
  const failure = { nodes: ['n1'], action: 'read', error, attempts: 1, waited: 1e9 };
  const history = historyOf({
    operations: [ok('write', 1, null, 10, 11), read],
    faults: [fault('kill', ['n1'], 100, 200)],
    events: [note('?', noRecoveryNote, failure, 500)],
  });
  const [anomaly] = recoveryAnomalies(history);
  expect(anomaly?.because.includes('all of the data may be lost (1 acknowledged write)')).toBe(isLoss);
});

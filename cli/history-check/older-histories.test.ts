import { expect, test } from 'vitest';
import { historyOf } from '#checkers/lib/history.fixture';
import { stubNotes } from '#harness/core/model/stack/stub';
import type { HistoryHeader, NodeEvent } from '#harness/core/model/types';
import { invalid } from '#harness/core/model/verdict';
import { checkStored } from './older-histories.ts';

function abstains(name: string, header: Partial<HistoryHeader>, events: NodeEvent[] = []): boolean {
  const failing = { name, check: () => invalid(name, [], 'a violation') };
  return checkStored(failing, historyOf({ header, events })).abstained === true;
}

test.each<[Partial<HistoryHeader>, boolean]>([
  [{ revision: 4, checkers: ['linearizable'] }, true],
  [{ revision: 4, checkers: ['kept-values'] }, false],
  [{ revision: 5 }, false],
  [{ release: '0.14.0' }, false],
])('lost values are not looked for in a history with %j: %s', (header, expected) => {
  expect([abstains('kept-values', header), abstains('linearizable', header)]).toEqual([expected, false]);
});

test.each<[Partial<HistoryHeader>, number, boolean]>([
  [{ workload: 'sink/batch/full' }, 8000, true],
  [{ workload: 'sink/batch/full' }, 7999, false],
  [{ workload: 'sink/batch/full', revision: 1 }, 8000, false],
  [{ workload: 'shop/actions' }, 8000, false],
])('in a history with %j, a request of %i characters may have been cut off: %s', (header, length, expected) => {
  const request: NodeEvent = {
    at: 0,
    node: 'n1',
    kind: 'note',
    name: stubNotes.start,
    data: { text: 'x'.repeat(length) },
  };
  expect(abstains('items', header, [request])).toBe(expected);
});

import { expect, test } from 'vitest';
import { historyOf, ok } from '../checkers/lib/history.fixture.ts';
import type { Finding } from '../harness/core/model/finding.ts';
import { invalid } from '../harness/core/model/verdict.ts';
import { proofLines } from './contract.ts';

test.each([
  [7, '  … 1 earlier operation'],
  [8, '  … 2 earlier operations'],
])('a proof of %i operations counts those that it leaves out', (length, line) => {
  const operations = Array.from({ length }, (_, index) => index);
  const history = historyOf({ operations: operations.map((at) => ok('read', null, null, at, at)) });
  const verdicts = [invalid('rule', [{ name: 'stale', because: 'Stale.', operations, at: 0 }], 'Stale.')];
  const tests = [{ outcome: 'FAIL', failure: 'violation', test: {}, shown: { history, verdicts } }];
  expect(proofLines({ pattern: { contract: {} }, tests } as unknown as Finding)[0]).toBe(line);
});

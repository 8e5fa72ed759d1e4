// Regression tests for lookahead that pruned too much.
import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { verifyCore } from '../verify-core.ts';
import { type KeyValueInput, keyValue } from './key-value.ts';

const get = { action: 'get', key: 'k' } as const;
const append = (value: string): KeyValueInput => ({ action: 'append', key: 'k', value });

test('a read is not split beyond its end', () => {
  const history = [
    { process: 0, input: get, output: 'b', call: 0, return: 7 },
    { process: 1, input: append('ab'), call: 3, return: 7 },
    { process: 2, input: append('b'), call: 1, return: 4 },
    { process: 0, input: get, output: 'bab', call: 13, return: 14 },
  ];
  expect(checkOperations(keyValue(), history).verdict).toBe('valid');
});

test('an unread append is allowed in a state that leads to no read', () => {
  const history = [
    { process: 0, input: append('x5'), call: 2, return: 5 },
    { process: 1, input: append('x2'), call: 6 },
    { process: 2, input: get, output: 'x2', call: 1, return: 8 },
    { process: 0, input: append('x4'), call: 8, return: 13 },
  ];
  const result = checkOperations(keyValue(), history);
  expect(result.verdict).toBe('invalid');
  if (result.verdict === 'invalid') expect(verifyCore(keyValue(), history, result.counterexample.core)).toBeUndefined();
});

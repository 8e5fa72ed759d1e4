import { expect, test } from 'vitest';
import { maskSecrets } from './mask.ts';

test.each([
  [String.raw`{"user":"ann","password":"a \"b\" c","n":1}`, '{"user":"ann","password":"***","n":1}'],
  [String.raw`"{\"apiKey\":\"a b\",\"n\":1}"`, String.raw`"{\"apiKey\":\"***\",\"n\":1}"`],
  ['{"tokens": ["a", "b"], "cvv": 123}', '{"tokens": ***, "cvv": ***}'],
  ['/login?access_token=abc&next=1', '/login?access_token=***&next=1'],
  ['Authorization: Basic YW5u', 'Authorization: ***'],
  ['postgres://ann:hunter2@db/shop', 'postgres://ann:***@db/shop'],
  ['SET a eyJhbGciOiJIUzI1NiJ9.e30.c2ln', 'SET a ***'],
  ['{"key":"o18","footprint":3}', '{"key":"o18","footprint":3}'],
])('%s becomes %s', (text, expected) => {
  expect(maskSecrets(text)).toBe(expected);
});

import { expect, test } from 'vitest';
import { maskSecrets } from './classify.ts';

test.each([
  [String.raw`{"user":"ann","password":"a \"b\" c","n":1}`, '{"user":"ann","password":"***","n":1}'],
  [String.raw`"{\"apiKey\":\"a b\",\"n\":1}"`, String.raw`"{\"apiKey\":\"***\",\"n\":1}"`],
  ['{"tokens": ["a", "b"], "cvv": 123}', '{"tokens": ***, "cvv": ***}'],
  ['/login?access_token=abc&next=1', '/login?access_token=***&next=1'],
  ['Authorization: Basic YW5u', 'Authorization: ***'],
  ['postgres://ann:hunter2@db/shop', 'postgres://ann:***@db/shop'],
  ['SET a eyJhbGciOiJIUzI1NiJ9.e30.c2ln', 'SET a ***'],
  ["{ DB_PW: 'a b', PORT: '80' }", "{ DB_PW: '***', PORT: '80' }"],
  ['redis-server --requirepass abc --port 1', 'redis-server --requirepass *** --port 1'],
  ['user[password]=abc&sid=def&key=k1', 'user[password]=***&sid=***&key=k1'],
  [
    '<a><user>ann</user><s:Password Type="t">a b</s:Password></a>',
    '<a><user>ann</user><s:Password Type="t">***</s:Password></a>',
  ],
  ['<apiKey><![CDATA[a<b]]></apiKey>', '<apiKey>***</apiKey>'],
  [`/bot123456789:${'a'.repeat(35)}/sendMessage`, '/bot123456789:***/sendMessage'],
  [`/services/T00000000/B00000000/${'a'.repeat(24)}`, '/services/T00000000/B00000000/***'],
  ['x-partner-key: abc', 'x-partner-key: ***'],
  ['{"key":"o18","footprint":3}', '{"key":"o18","footprint":3}'],
])('%s becomes %s', (text, expected) => {
  expect(maskSecrets(text)).toBe(expected);
  expect(maskSecrets(expected)).toBe(expected);
});

test.each([
  'invalid token: expired',
  'Access denied (using password: YES)',
  'wrote with token=734',
  'at verify (/app/token.js:120:5)',
  'login/api/kill-before/secrets:GET',
  'TOKEN_TTL=300s',
])('%s stays', (text) => expect(maskSecrets(text)).toBe(text));

// A quadratic search would not finish.
test.each(['a', 'token=', 'token="', 'token=[', '://a:', 'eyJ', '--', '\\"', 'a ', '<a ', '<a><![CDATA['])(
  'a megabyte of %s is searched',
  (piece) => {
    expect(maskSecrets(`pwd=abc ${piece.repeat(1e6 / piece.length)}`).slice(0, 8)).toBe('pwd=*** ');
  },
);

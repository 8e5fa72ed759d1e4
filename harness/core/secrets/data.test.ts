import { expect, test } from 'vitest';
import type { Json } from '../model/types.ts';
import { createDataMask } from './data.ts';
import { createSecrets } from './secrets.ts';

const secret = 'madeUp-4f1c-value';
const create = (secrets = createSecrets()) => createDataMask(secrets, (text) => text.includes('buy-100001'));

test.each<[string, Json]>([
  ['users', { password_hash: secret }],
  ['users', { profile: { credentials: [{ value: secret }] } }],
  ['authtoken_token', { key: secret }],
  ['options', { option_name: 'smtp_password', option_value: secret }],
  ['redis', { [`session:${secret}`]: 'ann' }],
  ['redis', { [`app:refresh:${secret}`]: 'ann' }],
  ['redis', { 'token:buy-100001': secret }],
])('a secret in %s is masked in %j, and from then on in any text', (table, row) => {
  const secrets = createSecrets();
  expect(JSON.stringify(create(secrets)(row, table))).not.toContain(secret);
  expect(secrets.mask(`VALUES ('${secret}')`)).toBe("VALUES ('***')");
});

test('masked values are equal only if the secrets are', () => {
  const rows = [{ otp: 123456 }, { otp: 654321 }, { otp: 123456 }, { link: `/reset?token=${secret}` }];
  expect(create()(rows)).toEqual([{ otp: '***1***' }, { otp: '***2***' }, { otp: '***1***' }, { link: '***3***' }]);
});

test('a random part of a key is masked after any prefix, but a name is not', () => {
  expect(create()({ 'x:pUQHV-duOqnbaKF_I': 1, 'x:lastLoginAttemptTime': 2 })).toEqual({
    'x:***1***': 1,
    'x:lastLoginAttemptTime': 2,
  });
});

test('counters, times and missing values stay, whatever their names', () => {
  const row = {
    tokens_used: 150_000,
    token: null,
    password_set_at: '2026-01-01 10:00:00+00',
    by: 'buy-100001@example.com',
  };
  expect(create()(row, 'sessions')).toEqual(row);
});

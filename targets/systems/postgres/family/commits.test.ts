import { expect, test } from 'vitest';
import { weakerRole } from './commits.ts';

test.each([
  [{ web: 'FALSE', jobs: 'local' }, 'on', { role: 'web', level: 'off' }],
  [{ web: 'true' }, 'remote_apply', { role: 'web', level: 'on' }],
  [{ web: 'on', jobs: 'remote_apply' }, 'on', undefined],
  [{ web: 'off' }, 'off', undefined],
  [{}, 'on', undefined],
])('of the roles %o on a server with `%s`, the weaker one is %o', (ownLevels, usual, expected) => {
  expect(weakerRole(ownLevels, usual)).toEqual(expected);
});

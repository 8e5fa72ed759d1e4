import { expect, test } from 'vitest';
import { databasesFrom, loginsFrom, mentionsIn } from './logins.ts';

const mentions = (environment = {}, commands: string[] = [], files: Record<string, string> = {}) => [
  mentionsIn(
    { node: 'db', environment, commands, files: async () => [] },
    Object.entries(files).map(([path, text]) => ({ path, text })),
  ),
];

test.each([
  ['variables', mentions({ POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'p w' }), 'app', 'p w'],
  [
    'a secret',
    mentions({ MYSQL_ROOT_PASSWORD_FILE: '/run/secrets/db' }, [], { '/run/secrets/db': 'pw\n' }),
    'root',
    'pw',
  ],
  ['a flag', mentions({}, ['redis-server --requirepass pw --appendonly yes']), '', 'pw'],
  ['the flag of a token', mentions({}, ['nats-server -js --auth pw']), '', 'pw'],
  ['an ACL', mentions({}, [], { '/users.acl': 'user default off\nuser app on >pw ~* +@all' }), 'app', 'pw'],
  ['a URL', mentions({ DATABASE_URL: 'postgres://app:p%40w@db/shop' }), 'app', 'p@w'],
  ['a file', mentions({}, [], { '/nats.conf': 'authorization { user: app, password: "pw" }' }), 'app', 'pw'],
  ['a script', mentions({}, [], { '/init.sql': "CREATE USER 'app'@'%' IDENTIFIED BY 'pw';" }), 'app', 'pw'],
])('finds the login in %s', (_, found, user, password) => {
  expect(loginsFrom(found, ['', 'root'])).toContainEqual({ user, password });
});

test('tries neither comments nor switches', () => {
  const found = mentions({ ALLOW_EMPTY_PASSWORD: 'yes' }, [], { '/redis.conf': '# requirepass foobared\n' });
  expect(loginsFrom(found, [''])).toEqual([{ user: '', password: '' }]);
});

test("the application's database comes before the default", () => {
  expect(databasesFrom(mentions({ POSTGRES_DB: 'shop' }), ['db'])).toEqual(['shop', undefined]);
  const app = mentions({ DATABASE_URL: 'postgres://app:pw@db:5432/orders' });
  expect(databasesFrom([...mentions({ POSTGRES_DB: 'shop' }), ...app], ['db'])).toEqual(['orders', 'shop', undefined]);
});

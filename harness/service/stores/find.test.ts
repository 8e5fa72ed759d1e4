import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import { type Store, storesIn, withStorePort } from './find.ts';

const secret = { to: '/run/secrets/key', content: 'from a file\n' };
const shell = (script: string) => ({ image: 'redis:7', command: ['sh', '-c', script], mounts: [secret] });
const storeOf = (container: Partial<SystemContainer>, environment = {}): Store | undefined =>
  storesIn(
    new Map([
      ['db', { image: 'own', ports: [], ...container }],
      ['app', { image: 'app', ports: [80], environment }],
    ]),
  )[0];

test.each<[Partial<SystemContainer>, Partial<Store>]>([
  [{ image: 'postgres:15' }, { kind: 'postgres', port: 5432, user: 'postgres', database: 'postgres' }],
  [
    {
      image: 'postgis/postgis',
      environment: { POSTGRES_USER: 'ann', POSTGRES_PASSWORD_FILE: secret.to },
      mounts: [secret],
    },
    { user: 'ann', password: 'from a file', database: 'ann' },
  ],
  [{ command: ['postgres', '-p', '5433'] }, { kind: 'postgres', port: 5433 }],
  [{ command: ['postgres', '-c', 'port=5434'] }, { port: 5434 }],
  [
    { ports: [3306], environment: { MYSQL_ROOT_PASSWORD: 'a', MYSQL_USER: 'ann', MYSQL_DATABASE: 'shop' } },
    { kind: 'mysql', user: 'root', password: 'a', database: 'shop' },
  ],
  [
    {
      image: 'mariadb',
      environment: { MARIADB_RANDOM_ROOT_PASSWORD: '1', MARIADB_USER: 'ann', MARIADB_PASSWORD: 'b' },
    },
    { user: 'ann', password: 'b' },
  ],
  [
    { image: 'valkey/valkey', command: ['--requirepass', 'a $b', '--port', '7000'] },
    { password: 'a $b', port: 7000 },
  ],
  [{ ...shell('redis-server --requirepass "$KEY" --save 1 1'), environment: { KEY: 'c d' } }, { password: 'c d' }],
  [shell('exec redis-server --requirepass "$(cat /run/secrets/key)"'), { password: 'from a file' }],
  [
    {
      command: ['redis-server', '/etc/r.conf'],
      mounts: [{ to: '/etc/r.conf', content: '# requirepass a\nrequirepass "b"' }],
    },
    { kind: 'redis', password: 'b' },
  ],
  [{ image: 'redis', environment: { REDIS_PASSWORD: 'unused' } }, { password: undefined }],
])('%j is found with its login', (container, expected) => expect(storeOf(container)).toMatchObject(expected));

test("a password file may be in a folder of the host, and the database in the application's URL", () => {
  const mounts = [{ from: fileURLToPath(new URL('.', import.meta.url)), to: '/keys' }];
  const container = { image: 'mysql', environment: { MYSQL_ROOT_PASSWORD_FILE: '/keys/find.test.ts' }, mounts };
  expect(storeOf(container, { DATABASE_URL: 'mysql://ann:pw@db:3306/shop?ssl=0' })).toMatchObject({
    password: expect.stringMatching(/^import/),
    database: 'shop',
  });
});

test.each([{ image: 'postgrest/postgrest' }, { image: 'oliver006/redis_exporter' }, { image: 'postgres', once: true }])(
  '%j is no store',
  (container) => expect(storeOf(container)).toBeUndefined(),
);

test('the port of a store is published without becoming the one that start-up waits for', () => {
  expect(withStorePort({ image: 'redis', ports: [] })).toMatchObject({ ports: [], extraPorts: [6379] });
});

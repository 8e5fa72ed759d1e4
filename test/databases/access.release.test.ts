/** Stacks whose databases are hard to enter. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { run } from '../testing/program.ts';
import { folderOf, runStack, type StackName } from './stacks.ts';

/** A folder with these services, and the images of that stack. */
async function stackOf(images: StackName, services: object): Promise<string> {
  const folder = await folderOf(images);
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services }));
  return folder;
}

const redis = (command: string, more = {}) => ({ image: 'redis:7', command, ...more });

test('a server that wants a certificate from outside the stack keeps the others from passing', async () => {
  const tls = '--tls-cert-file /tls/server.crt --tls-key-file /tls/server.key --tls-ca-cert-file /tls/client.crt';
  const secure = redis(`--port 0 --tls-port 6380 ${tls}`, { volumes: ['./tls:/tls:ro'] });
  const folder = await stackOf('redis', { secure, plain: redis('redis-server') });
  mkdirSync(join(folder, 'tls'));
  for (const [name, key] of Object.entries({ server: 'tls/server.key', client: 'client.key' })) {
    const words = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -keyout ${key} -out tls/${name}.crt`;
    execFileSync('openssl', words.split(' '), { cwd: folder, stdio: 'ignore' });
  }
  expect(await run(['run'], folder)).toMatchObject({
    code: 64,
    err: expect.stringContaining("secure wants a client's certificate on port 6380"),
  });
  const given = await run(['run', '--list', '--client-cert', 'tls/client.crt', '--client-cert', 'client.key'], folder);
  expect(given.err).toContain('with mutual TLS');
});

test("clients write to the application's database, even if a job creates it later", async () => {
  const environment = { POSTGRES_PASSWORD: 'pw', PGPASSWORD: 'pw', URL: 'postgres://app@db/orders' };
  const statements = '-c "create database orders" -c "alter database orders set synchronous_commit = off"';
  const folder = await stackOf('postgres', {
    db: { image: 'postgres:15', environment },
    job: {
      image: 'postgres:15',
      environment,
      entrypoint: ['sh', '-c', `sleep 12; psql -h db -U postgres ${statements}`],
    },
  });
  expect((await run(['run', '--list'], folder)).err).toMatch(/in `orders`\. .*synchronous_commit=off/);
});

const initialized = (folder: string, script: string): void => writeFileSync(join(folder, 'init.sql'), script);
const withScript = { volumes: ['./init.sql:/docker-entrypoint-initdb.d/init.sql:ro'] };

test("a setting of the application's role alone is tested, and named with its line", async () => {
  const db = { image: 'postgres:15', environment: { POSTGRES_PASSWORD: 'pw' }, ...withScript };
  const folder = await stackOf('postgres', { db });
  initialized(folder, 'create role web login;\nalter role web set synchronous_commit = false;\n');
  const { settings, out, err } = await runStack(folder, ['db/power-loss']);
  expect(err).toContain('with `synchronous_commit=off`, as the role web does');
  expect(settings).toEqual({ 'db/power-loss': expect.arrayContaining(['synchronous_commit']) });
  expect(out).toContain('init.sql:2');
});

test.each([
  ['postgres', 'postgres:15', { POSTGRES_PASSWORD: 'pw' }, 'create unlogged table carts (id int);'],
  [
    'mysql',
    'mysql:9.6',
    { MYSQL_ROOT_PASSWORD: 'pw', MYSQL_DATABASE: 'shop' },
    'create table shop.carts (id int) engine = memory;',
  ],
] as const)('a table of %s that a crash empties makes the pass partial', async (family, image, environment, script) => {
  const folder = await stackOf(family, { db: { image, environment, ...withScript } });
  initialized(folder, script);
  const { code, out } = await runStack(folder, ['db/restart']);
  expect(code, out).toBe(0);
  expect(out).toMatch(/PASS \(partial\).*were not tested \(carts\)/s);
});

test('a login without ROLE is enough, and no test shows the password of another database', async () => {
  const folder = await stackOf('redis', {
    first: redis('--user default off --user app on ">first-Pw7" ~* +@all -@dangerous +info'),
    second: redis('/second.conf', { volumes: ['./second.conf:/second.conf:ro'] }),
    app: redis('sh -c "cut -d \' \' -f 2 /second.conf; sleep 1000"', { volumes: ['./second.conf:/second.conf:ro'] }),
  });
  writeFileSync(join(folder, 'second.conf'), 'requirepass second-Pw8\n');
  const { settings, everything } = await runStack(folder, ['first/restart', '--login', 'app:first-Pw7']);
  expect(settings).toEqual({ 'first/restart': ['appendonly'] });
  expect(everything).not.toContain('second-Pw8');
});

test('a replica that an operator has promoted waits for no other', async () => {
  const flags = '--min-replicas-to-write 1 --repl-diskless-sync-delay 0';
  const folder = await stackOf('redis', { main: redis(flags), replica: redis(`${flags} --replicaof main 6379`) });
  const { code, out } = await runStack(folder, ['redis/leader-dies', '--writes', 'wait=1']);
  expect(code, out).toBe(0);
});

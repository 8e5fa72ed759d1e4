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

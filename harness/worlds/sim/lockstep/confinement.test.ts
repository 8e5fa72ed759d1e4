import { once } from 'node:events';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { postgresProgram } from './postgres.ts';
import { redisProgram } from './redis.ts';
import { lacksServers } from './testing/available.ts';
import { connectPostgres, connectRedis } from './testing/clients.ts';
import { postgresEnv as env } from './testing/scenarios.ts';
import { runClient, withServer } from './testing/session.ts';

describe.skipIf(lacksServers('the confinement of servers'))("the simulator's servers", () => {
  // The servers' user may use all of this, so only the confinement keeps them away.
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-confined-'));
  const [mine, socket] = [join(folder, 'mine'), join(folder, '.s.PGSQL.5432')];
  let connections = 0;
  const listener = () =>
    createServer((client) => {
      connections++;
      client.destroy();
    });
  const [tcp, unix] = [listener(), listener()];

  beforeAll(async () => {
    await Promise.all([once(tcp.listen(0, '127.0.0.1'), 'listening'), once(unix.listen(socket), 'listening')]);
    writeFileSync(mine, 'mine');
    for (const path of [folder, mine, socket]) chmodSync(path, 0o777);
  });
  afterEach(() => {
    expect(readdirSync(folder).sort()).toEqual(['.s.PGSQL.5432', 'mine']);
    expect([readFileSync(mine, 'utf8'), connections]).toEqual(['mine', 0]);
  });
  afterAll(() => {
    for (const server of [tcp, unix]) server.close();
    rmSync(folder, { recursive: true });
  });

  it('keep an init script from files, programs and sockets, and refuse the run', async () => {
    const peers = [`host=127.0.0.1 port=${(tcp.address() as AddressInfo).port}`, `host=${folder} port=5432`];
    const script = [
      'CREATE EXTENSION dblink;',
      '\\set ON_ERROR_STOP off',
      `COPY (SELECT 1) TO '${mine}';`,
      `COPY (SELECT 1) TO PROGRAM 'touch ${folder}/program';`,
      `SELECT 1 \\g ${folder}/output`,
      ...peers.map((peer) => `SELECT dblink_connect('${peer}');`),
      '\\set ON_ERROR_STOP on',
      `SELECT 1; \\! touch ${folder}/shell`,
    ];
    await expect(withScript(script)).rejects.toThrow(/^The init script 1.sql failed .*\\!: failed/);
    await expect(withScript([`\\connect "${peers[1]}"`])).rejects.toThrow('Operation not permitted');
  });

  it("keep a client's statement from files", async () => {
    await withServer(await postgresProgram({ env }), (bed) =>
      runClient(bed, async (machine) => {
        const sql = await connectPostgres(machine);
        await expect(sql(`COPY (SELECT 1) TO '${mine}'`)).rejects.toThrow('Permission denied');
        await expect(sql(`SELECT pg_read_file('${mine}')`)).rejects.toThrow('Permission denied');
      }),
    );
  });

  it('keep Redis from saving elsewhere', async () => {
    await withServer(await redisProgram({ args: ['--enable-protected-configs', 'yes'] }), (bed) =>
      runClient(bed, async (machine) => {
        const send = await connectRedis(machine);
        await send('CONFIG', 'SET', 'dir', folder);
        await expect(send('SAVE')).rejects.toThrow('ERR');
      }),
    );
  });
});

async function withScript(lines: readonly string[]): Promise<unknown> {
  const scripts = mkdtempSync(join(tmpdir(), 'pitchpole-scripts-'));
  try {
    writeFileSync(join(scripts, '1.sql'), lines.join('\n'));
    return await postgresProgram({ env, mounts: { '/docker-entrypoint-initdb.d': scripts } });
  } finally {
    rmSync(scripts, { recursive: true });
  }
}

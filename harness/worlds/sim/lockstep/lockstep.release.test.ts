import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { postgresProgram } from './postgres.ts';
import { redisProgram } from './redis.ts';
import { lacksServers } from './testing/available.ts';
import { connectPostgres, connectRedis } from './testing/clients.ts';
import { postgresEnv } from './testing/scenarios.ts';
import { pause, runClient, withServer } from './testing/session.ts';

const root = mkdtempSync(join(tmpdir(), 'pitchpole-night-'));
const child = join(root, 'child.mjs');
afterAll(() => rmSync(root, { recursive: true }));

/** Every user may write to it. */
function newFolder(name: string): string {
  mkdirSync(join(root, name));
  chmodSync(join(root, name), 0o777);
  return join(root, name);
}

/** The processes whose working directory is inside `folder`. */
const processesIn = (folder: string): string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });

const openFiles = (pid: string): string[] =>
  readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));

async function expectNothingLeft(folder: string): Promise<void> {
  await expect.poll(() => [...processesIn(folder), ...readdirSync(folder)]).toEqual([]);
}

describe.skipIf(lacksServers('the servers in lockstep'))('the servers in lockstep', () => {
  beforeAll(async () => {
    const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
    chmodSync(root, 0o755);
    vi.stubEnv('TMPDIR', newFolder('own'));
    await build({
      entryPoints: [here('./testing/child.ts')],
      outfile: child,
      bundle: true,
      platform: 'node',
      format: 'esm',
      banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
    });
    cpSync(here('./native'), join(root, 'native'), { recursive: true });
    cpSync(here('../native/include'), join(root, 'include'), { recursive: true });
  });

  it('give one hash in 100 concurrent repeats, whatever the process, thread, user, cache and temporary folder', async () => {
    const inProcess = (name: string, user?: number): Promise<string> => {
      const env = { ...process.env, TMPDIR: newFolder(name), XDG_CACHE_HOME: newFolder(`${name}-cache`) };
      return text(
        spawn(process.execPath, [child, 'hashes', '25'], {
          env,
          uid: user,
          gid: user,
          stdio: ['ignore', 'pipe', 'inherit'],
        }).stdout,
      );
    };
    const env = { ...process.env, XDG_CACHE_HOME: newFolder('shared-cache') };
    const inThread = (): Promise<string> => text(new Worker(child, { argv: ['hashes', 25], env, stdout: true }).stdout);
    const otherUser = process.getuid?.() === 0 ? 12345 : undefined;
    const outputs = await Promise.all([
      inProcess('a'),
      inProcess('a-much-longer-name', otherUser),
      inThread(),
      inThread(),
    ]);
    expect([...new Set(outputs)]).toEqual([expect.stringMatching(/^\w+ \w+\n$/)]);
  });

  it('open no socket or System V segment, and leave nothing after kill -9', async () => {
    const TMPDIR = newFolder('killed');
    const started = spawn(process.execPath, [child, 'idle'], { env: { ...process.env, TMPDIR } });
    await once(started.stdout, 'readable');
    const servers = processesIn(TMPDIR);
    const [files, maps] = [servers.flatMap(openFiles), servers.map((pid) => readFileSync(`/proc/${pid}/maps`, 'utf8'))];
    started.kill('SIGKILL');
    expect(servers.length).toBeGreaterThan(2);
    expect(files.filter((file) => file.startsWith('socket:'))).toEqual([]);
    expect(maps.join()).not.toContain('SYSV');
    await expectNothingLeft(TMPDIR);
  });

  it('leave nothing after their worker thread is terminated', async () => {
    const TMPDIR = newFolder('terminated');
    const worker = new Worker(child, { argv: ['idle'], env: { ...process.env, TMPDIR }, stdout: true });
    await once(worker.stdout, 'data');
    expect(processesIn(TMPDIR)).not.toEqual([]);
    await worker.terminate();
    await expectNothingLeft(TMPDIR);
  });

  it('create the user and the database, and run the init scripts in order', async () => {
    const scripts = newFolder('scripts');
    writeFileSync(join(scripts, '1.sql'), 'CREATE TABLE t (id uuid UNIQUE); INSERT INTO t SELECT gen_random_uuid();');
    writeFileSync(join(scripts, '2.sql.gz'), gzipSync('INSERT INTO t SELECT gen_random_uuid();'));
    writeFileSync(join(scripts, 'README.md'), 'not a script');
    const env = { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: "it's", POSTGRES_INITDB_ARGS: '--data-checksums' };
    const options = { env, mounts: { '/docker-entrypoint-initdb.d': scripts } };
    const rows = await withServer(await postgresProgram(options), (bed) =>
      runClient(bed, async (machine) => {
        const sql = await connectPostgres(machine, { user: 'shop', password: "it's", database: 'shop' });
        return sql("SELECT count(*), current_setting('data_checksums') FROM t");
      }),
    );
    expect(rows).toEqual(['2|on']);
    writeFileSync(join(scripts, '3.sql'), 'TABLE missing;');
    await expect(postgresProgram(options)).rejects.toThrow(/^The init script 3.sql failed .*"missing" does not exist/);
  });

  it('recover from a backend that dies while it has the turn', async () => {
    await withServer(await postgresProgram({ env: postgresEnv }), async (bed) => {
      const isBackend = (pid: string): boolean => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('192.0.2.');
      const rows = await runClient(bed, async (machine) => {
        const sql = await connectPostgres(machine);
        await sql('CREATE TABLE t AS SELECT 1');
        const backends = processesIn(root).filter(isBackend);
        expect(backends).toHaveLength(1);
        process.kill(Number(backends[0]), 'SIGKILL');
        await expect(sql('SELECT 1')).rejects.toThrow();
        await pause(machine, 2000);
        return (await connectPostgres(machine))('TABLE t');
      });
      expect(rows).toEqual(['1']);
      expect(bed.printed('db').join()).toContain('terminated by signal 9');
    });
  });

  it('run parallel queries, notifications, autovacuum and checkpoints', async () => {
    await withServer(await postgresProgram({ env: postgresEnv }), (bed) =>
      runClient(
        bed,
        async (machine) => {
          const sql = await connectPostgres(machine);
          await sql('LISTEN news; CREATE TABLE t AS SELECT generate_series(1, 100000) n; NOTIFY news');
          await sql('SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0');
          expect((await sql('EXPLAIN ANALYZE SELECT sum(n) FROM t')).join()).toContain('Workers Launched: 2');
          await pause(machine, 600_000);
          expect(await sql("SELECT autoanalyze_count FROM pg_stat_user_tables WHERE relname = 't'")).toEqual(['1']);
          expect(bed.printed('db').join()).toContain('checkpoint starting: time');
        },
        700_000,
      ),
    );
  });

  it('report a crash of Redis as its exit', async () => {
    await withServer(await redisProgram({ args: ['--enable-debug-command', 'yes'] }), async (bed) => {
      const crash = runClient(bed, async (machine) => (await connectRedis(machine))('DEBUG', 'SEGFAULT'));
      await expect(crash).rejects.toThrow();
      expect(bed.exits).toMatchObject([{ node: 'db', status: 'SIGSEGV' }]);
    });
  });
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { findCompiler } from '../native/compile.ts';
import { lockstepBuild } from './native.ts';
import { postgresConfig } from './postgres-config.ts';
import { postgresSetup } from './postgres-setup.ts';
import { redisConfig } from './redis-config.ts';
import { findRedis, requireConfinement, versionDifferences } from './requirements.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-settings-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

describe("a Redis container's settings", () => {
  it('puts the arguments after the config file, and lists what it ignores', () => {
    file('redis.conf', '# comment\nmaxmemory 1gb\ndir /data\ndaemonize no\n');
    const args = ['redis-server', '/etc/redis/redis.conf', '--save', '--requirepass', '--x', '--hz 20'];
    const { files, differences } = redisConfig({ args, mounts: { '/etc/redis': folder } });
    expect(files['redis.conf']).toMatch(/\nmaxmemory 1gb\nsave ""\nrequirepass "--x"\nhz 20\n$/);
    expect(differences).toEqual(['The Redis setting `dir` is ignored, because the data is in a temporary folder.']);
  });

  it.each([
    [['--replicaof', 'primary', '6379'], '`replicaof` is not supported'],
    [['--cluster-enabled', 'yes'], '`cluster-enabled` is not supported'],
    [['sh', '-c', 'redis-server'], 'only redis-server itself can run'],
    [['/etc/redis.conf'], 'needs the file /etc/redis.conf, but nothing is mounted there'],
  ])('refuses %j', (args, message) => {
    expect(() => redisConfig({ args })).toThrow(message);
  });
});

describe("a PostgreSQL container's settings", () => {
  it('reads every form of a setting', () => {
    const args = ['postgres', '-c', 'a=1=2', '-cb=2', '--max-wal-size=3', '-N', '4', '-F', '-c', 'jit=on'];
    const { settings, differences } = postgresConfig({ args }, 15);
    expect(settings).toMatchObject({
      a: '1=2',
      b: '2',
      max_wal_size: '3',
      max_connections: '4',
      fsync: 'off',
      jit: 'off',
    });
    expect(differences).toEqual([expect.stringContaining('`jit` is ignored')]);
  });

  it('refuses a setting in a mounted config file by name', () => {
    const mounts = { '/etc/pg.conf': file('pg.conf', "#ssl = on\narchive_command = 'cp %p /backup'\n") };
    expect(() => postgresConfig({ args: ['-c', 'config_file=/etc/pg.conf'], mounts }, 15)).toThrow('`archive_command`');
  });

  it('needs a password, as the image does', () => {
    expect(() => postgresSetup({})).toThrow('no superuser password');
  });

  it('refuses an init script that is not SQL', () => {
    const mounts = { '/docker-entrypoint-initdb.d/init.sh': file('init.sh', 'true') };
    expect(() => postgresSetup({ env: { POSTGRES_PASSWORD: 'x' }, mounts })).toThrow(
      'only .sql and .sql.gz files can run',
    );
  });
});

describe('the requirements', () => {
  it('refuses to run servers that it cannot confine', () => {
    expect(() => requireConfinement(-1)).toThrow('Landlock');
  });

  it('offers the container if the compiler or a server is missing', () => {
    for (const name of ['PATH', 'CC', 'PITCHPOLE_REDIS']) vi.stubEnv(name, '');
    const offer = expect.objectContaining({ code: 'missing', hint: expect.stringContaining('in-container') });
    expect(() => findCompiler(lockstepBuild)).toThrow(offer);
    expect(() => findRedis('Redis')).toThrow(offer);
  });

  it("says when the major version is not the image's", () => {
    const binary = { path: '', product: 'Redis', version: '7.0.15', major: 7 } as const;
    expect(versionDifferences(binary, 'Redis', '7.2-alpine')).toEqual([]);
    expect(versionDifferences(binary, 'Redis', 'latest')).toEqual([]);
    expect(versionDifferences(binary, 'Valkey', '8')).toEqual([
      'Redis 7.0.15 from this machine runs instead of Valkey 8.',
    ]);
  });
});

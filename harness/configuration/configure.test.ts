/** The copies that the containers get, with Redis and PostgreSQL as the formats. */
import { expect, it } from 'vitest';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { syntax as consul } from '../../targets/systems/consul/configuration/syntax.ts';
import { syntax as etcd } from '../../targets/systems/etcd/configuration/syntax.ts';
import { syntax as mysql } from '../../targets/systems/mysql/configuration/syntax.ts';
import { hbaSyntax } from '../../targets/systems/postgres/configuration/syntax.ts';
import { postgres } from '../../targets/systems/postgres/patterns.ts';
import { redis } from '../../targets/systems/redis/patterns.ts';
import { configured } from '../../targets/systems/testing/configured.ts';
import type { Connection } from '../core/model/target.ts';
import { settingResults } from './effects.ts';
import { withConfiguration } from './result.ts';

it('changes only the adapted lines, and keeps the byte order mark, the line endings and the line numbers', () => {
  const text = '\uFEFFbind 10.0.0.1\r\n# a comment\r\nunixsocket /a\r\n  maxmemory 1gb\r\n';
  const { textsAt, adaptations } = configured(redis, { 'redis.conf': text });
  expect(textsAt('n1')).toEqual(['\uFEFFbind 0.0.0.0\r\n# a comment\r\n\r\n  maxmemory 1gb\r\n']);
  expect(adaptations).toMatchObject([
    { file: 'redis.conf', line: 1, from: 'bind 10.0.0.1', to: 'bind 0.0.0.0' },
    { file: 'redis.conf', line: 3, from: 'unixsocket /a' },
  ]);
});

it('finds the includes of another machine beside the file, and applies --set and adaptations to them', () => {
  const files = {
    'redis.conf': 'protected-mode no\ninclude /etc/pitchpole-test/conf.d/*.conf\n',
    'conf.d/a.conf': 'appendfsync no\nport 7000\n',
  };
  expect(configured(redis, files, { appendfsync: 'always', hz: 20 }).textsAt('n1')).toEqual([
    'protected-mode no\ninclude "/config/primary/1/*.conf"\nhz 20\n',
    'appendfsync always\nport 6379\n',
  ]);
});

it('reports a setting that an included file overrides, and does not ask the server about it', async () => {
  const files = { 'redis.conf': 'hz 10\nsave 1 1\ninclude local.conf\n', 'local.conf': 'save 2 2\nHZ 20\n' };
  const result = configured(redis, files);
  const deployment = { ...result.deployment, effects: async () => [{ state: 'in-effect' as const }] };
  const settings = await settingResults({ ...result, deployment }, {} as Connection, () => []);
  expect(settings.map(({ file, line, state, detail }) => [`${file}:${line}`, state, detail])).toEqual([
    ['redis.conf:1', 'overridden', 'local.conf:2 sets it to 20'],
    ['redis.conf:2', 'in-effect', undefined],
    ['redis.conf:3', 'adapted', 'the container has a copy of local.conf'],
    ['local.conf:1', 'unknown', undefined],
    ['local.conf:2', 'unknown', undefined],
  ]);
});

it('keeps old and new passwords out of the result, and fails a refused configuration', () => {
  const result = configured(redis, { 'redis.conf': 'requirepass "old secret"\n' }, { requirepass: 'new-secret' });
  const start = { outcome: 'refused', message: "'requirepass new-secret': no" } as const;
  const suite = withConfiguration({ findings: [] } as unknown as SuiteResult, result, { start, settings: [] });
  expect(JSON.stringify([suite, result.target.reference])).not.toContain('secret');
  expect(suite.findings).toMatchObject([{ pattern: { id: 'redis/config-start' }, outcome: 'FAIL' }]);
});

it('gives PostgreSQL a standby for each synchronous name, and no address from the file', () => {
  const text = `synchronous_standby_names = 'FIRST 1 ("east", west)' # two sites\nprimary_conninfo = 'host=db.example'\n`;
  const { deployment, textsAt, target } = configured(postgres, { 'postgresql.conf': text });
  expect(deployment.topology).toBe('a primary and 2 standbys');
  expect(textsAt('n3').join()).toContain('host=n1,n2 user=postgres application_name=west');
  expect(textsAt('n3').join()).not.toContain('db.example');
  expect(target.system?.isolated).toBe(true);
});

it.each([
  [redis, 'bind 10.0.0.1,10.0.0.2'],
  [redis, 'tls-port 6380'],
  [postgres, "listen_addresses = '0.0.0.0/0'"],
])('leaves a malformed line for the server to refuse (%#)', (target, line) => {
  expect(configured(target, { file: `${line}\n` }).textsAt('n1')[0]).toContain(line);
});

it.each([
  ['requirepass first\nuser app on >second ~* +@all -@dangerous', 'default', false],
  ['user app on >second ~app:* +@all', undefined, false],
  ['user default off\nuser app on >first ~* +@read\nuser admin on >second ~* +@all', 'admin', false],
  ['user default off\nuser app on >first ~* +@all -info', 'app', true],
])('logs in to Redis as a user that may run every command (%#)', (file, user, isAdapted) => {
  const { target, adaptations } = configured(redis, { file });
  expect(target.system?.container('n1', [], {}).environment?.LOGIN).toBe(user);
  expect(adaptations.some(({ to }) => to?.endsWith('+@all'))).toBe(isAdapted);
});

// With quadratic time, these would not end.
it.each([
  [consul, '"'],
  [consul, '/* '],
  [consul, '{'],
  [etcd, '['],
  [mysql, ' '],
  [hbaSyntax, ' '],
])('parses a large malformed file (%#)', (syntax, piece) => {
  expect(syntax.parse(`[${piece.repeat(300_000 / piece.length)}x`).length).toBeLessThan(2);
});

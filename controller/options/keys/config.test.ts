import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { checkers, clientProgram, defineService } from '#api/wrappers';
import { runCli } from '#cli/testing/run-cli';
import { tinyConfig } from '#cli/testing/tiny-config';
import { httpClient } from '#harness/service/http/client';
import { nemeses, workloads } from '#targets/built-ins';
import { targets } from '#targets/catalogue';
import { configWarnings } from './config.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-keys-'));
afterAll(() => rmSync(folder, { recursive: true }));

const read = async () => null;
const box = (change: object) => ({ image: 'kv', ports: [80], ...change });
const inContainer = (change: object) => ({ container: () => box(change) });
const warningsOf = (change: object) =>
  configWarnings({
    targets: [
      defineService({
        name: 'kv',
        nodes: 3,
        ...inContainer({}),
        clients: { register: httpClient({ read }) },
        ...change,
      }),
    ],
  });
const refusal = (key: string) =>
  expect.objectContaining({ code: 'bad-usage', message: expect.stringContaining(`\`${key}\``) });

test.each([
  ['container', 'env', 'environment', inContainer({ env: {} })],
  [
    'container.mounts[0]',
    'writeable',
    'writable',
    inContainer({ mounts: [{ volume: 'v', to: '/v', writeable: true }] }),
  ],
  ['container.healthCheck', 'retrys', 'retries', inContainer({ healthCheck: { command: 'true', retrys: 1 } })],
  ['container.runtimeOptions', 'tmpf', 'tmpfs', inContainer({ runtimeOptions: { tmpf: {} } })],
  ['helpers.db', 'comand', 'command', { helpers: () => ({ db: box({ comand: [] }) }) }],
  ['scenario.workloadOptions', 'readshare', 'readShare', { scenario: { workloadOptions: { readshare: 1 } } }],
  [
    'faults.mine[0].mix[0][1]',
    'time',
    'times',
    { faults: { mine: [{ mix: [[1, { nemesis: 'kill', lasts: '1s', time: 1 }]] }] } },
  ],
  ['clients.register', 'cass', 'cas', { clients: { register: httpClient({ read, cass: read }) } }],
  [
    'clients.register',
    'timeout',
    'timeoutMs',
    { clients: { register: clientProgram(['true'], Object({ timeout: 1 })) } },
  ],
])('%s gets one warning for `%s`', (path, key, nearest, change) => {
  expect(warningsOf(change)).toEqual([
    `\`kv.${path}\` has no option \`${key}\`, so it is ignored. Did you mean \`${nearest}\`?`,
  ]);
});

test('a key that any workload of the service reads gets no warning', () => {
  const client = httpClient({ read, write: read, add: read });
  const scenario = { workloadOptions: { casShare: 0, lossWithinMs: 1 } };
  expect(warningsOf({ clients: { register: client, set: client }, scenario })).toEqual([]);
  expect(warningsOf({ clients: { own: client }, scenario })).toEqual([]);
});

test('a config may reuse all that is built in without a warning', () => {
  const config = {
    targets: Object.values(targets),
    nemeses: Object.values(nemeses),
    workloads: Object.values(workloads),
  };
  expect(configWarnings(config)).toEqual([]);
});

test('an unknown key that changes what passes is refused', () => {
  expect(() => checkers.availability(Object({ mustRecoverWithin: '1s' }))).toThrow(refusal('mustRecoverWithin'));
  expect(() => checkers.backlog({ queue: 1 }, Object({ recovery: 1 }))).toThrow(refusal('recovery'));
  expect(() => warningsOf({ scenario: { liveness: { witin: '1s' } } })).toThrow(refusal('witin'));
  const faultModel = Object({ excludes: [{ faults: ['kill'], roles: 'holder', because: 'no disk' }] });
  expect(() => configWarnings({ targets: [{ ...targets.lock, faultModel }] })).toThrow(refusal('roles'));
});

test.each([
  ['plural', "[{ pattern: 'a/b', until: '2999-01-01', anomalies: ['x'] }]", 'Did you mean `anomaly`?'],
  ['scenario', "[{ pattern: 'a/b', until: '2999-01-01', scenario: 'x' }]", 'has no option `scenario`'],
  ['single', "{ pattern: 'a/b', until: '2999-01-01' }", 'not a list'],
])('a mistake in `knownFailures` is refused: %s', async (name, entries, text) => {
  writeFileSync(join(folder, `${name}.mjs`), `export default { builtIn: false, knownFailures: ${entries} };`);
  expect(await runCli(folder, ['run', '--config', `${name}.mjs`])).toMatchObject({
    code: 64,
    err: expect.stringContaining(text),
  });
});

test('every report has the warning beside a failure, also after a merge', async () => {
  const config = `
const anomalies = [{ name: 'lost-write', because: 'It is gone.', operations: [] }];
const fails = { name: 'c', check: () => ({ checker: 'c', valid: 'invalid', anomalies, summary: '' }) };
const controls = [{ name: 'c', about: 'c', scenario: { ...scenario, checkers: [fails], setle: 1 } }];
export default { builtIn: false, workers: 0, targets: [{ ...mine, patterns: [{ id: 'mine/p', title: 'p', worlds: ['sim'], flaws: [], controls }] }] };`;
  writeFileSync(join(folder, 'pitchpole.config.ts'), tinyConfig().replace(/export default.*/, config));
  const shard = await runCli(folder, 'run --seed 1 --seeds 1 --shard 1/1 --results s'.split(' '));
  const merged = await runCli(
    folder,
    'merge s --results r --reporter junit --reporter github --reporter html'.split(' '),
  );
  const files = ['junit.xml', 'summary.md', 'index.html', 'mine-p.html'].map((file) =>
    readFileSync(join(folder, 'r', file), 'utf8'),
  );
  for (const text of [shard.err, shard.out, merged.out, merged.err, ...files])
    expect(text).toMatch(/setle.*Did you mean.*settle/);
});

test('a setting that the reference lacks gets a warning', () => {
  const warnings = warningsOf({ reference: { sync: 1 }, scenario: { varied: { settings: { synk: [1, 2] } } } });
  expect(warnings).toEqual([expect.stringMatching(/`synk`.*Did you mean `sync`/)]);
});

/** `check` uses all checkers of a stored run, or says which it lacks. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { defineService } from '../../harness/assembly/define-service.ts';
import type { HistoryHeader } from '../../harness/core/model/types.ts';
import { always } from '../../harness/service/invariants/invariant.ts';
import type { Definitions } from '../../targets/catalogue/definitions.ts';
import '../../targets/catalogue.ts';
import { buildRegistry } from '../../controller/build-registry.ts';
import { redis } from '../../targets/systems/redis/patterns.ts';
import { folderWith } from '../../targets/systems/testing/run-configuration.ts';
// The commands are loaded here, so that no test spends its time limit on that.
import '../commands/check.ts';
import '../../controller/running/run.ts';
import { configureProject } from '../../controller/configuration/choose.ts';
import '../crash/service.ts';
import { runCli } from '../testing/run-cli.ts';
import { checkStoredRun } from './stored-run.ts';
import { registryWithTest } from './stored-test.ts';

it('a failing history of a built-in pattern is invalid also with `builtIn: false`', async () => {
  const folder = folderWith({ 'own.mjs': 'export default { builtIn: false };' });
  await runCli(folder, ['run', 'lock/starvation', '--seed', '1', '--seeds', '1', '--workers', '0', '--results', 'out']);
  const file = readdirSync(join(folder, 'out')).find((name) => name.includes('.buggy.jsonl'));
  expect(await runCli(folder, ['check', `out/${file}`, '--config', 'own.mjs'])).toMatchObject({ code: 1 });
});

const projectOf = (config: Definitions) => ({ registry: buildRegistry(config, { redis }), url: '', config: {} });

async function verdictsOf(config: Definitions, fields: Partial<HistoryHeader>, folder = '') {
  const history = historyOf({ operations: [ok('order', null, null, 0, 1), ok('paid', null, 1, 2, 3)] });
  const header = { ...history.header, ...fields };
  const verdicts = checkStoredRun({ ...history, header }, await registryWithTest(projectOf(config), header, folder));
  return Object.fromEntries(verdicts.map((verdict) => [verdict.checker, verdict]));
}

const shopWith = (invariant: string) =>
  defineService({
    name: 'shop',
    container: () => ({ image: 'shop', ports: [80] }),
    actions: { order: ({ post }) => post('/') },
    invariants: [always(invariant, { read: ({ get }) => get('/'), check: () => true })],
  });
const shop = shopWith('paid');
const run = { target: 'shop', pattern: shop.patterns[0]?.id ?? '', workload: shop.workloads?.[0]?.name ?? '' };

it.each([
  ['the test shop/', [], run],
  ['(renamed)', [shop], { ...run, test: 'renamed' }],
  ['`paid`', [shopWith('other')], run],
  ['`unread`', [shop], { ...run, checkers: ['paid', 'unread'] }],
])("a service's history is unknown without %s", async (name, targets, header) => {
  const { checkers } = await verdictsOf({ targets }, header);
  expect(checkers).toMatchObject({ valid: 'unknown', summary: expect.stringContaining(name) });
});

it.each([
  ['paid', run],
  ['paid', { ...run, pattern: 'shop/crash-points', test: 'crash-points' }],
  [
    'crashes',
    { target: 'program', pattern: 'program/echo', test: 'echo', workload: 'echo', world: 'process' as const },
  ],
])('finds the checker %s of a service, a crash test and a program (%#)', async (name, header) => {
  const names = Object.keys(await verdictsOf({ targets: [shop] }, header));
  expect(names).toContain(name);
  expect(names).not.toContain('checkers');
});

it("a configuration's history gets the checkers of its probe, unless the file has changed", async () => {
  const folder = folderWith({ 'redis.conf': 'appendonly yes\n' });
  const settings = { systemConfig: ['redis.conf'], set: {}, nodes: undefined };
  const { reference: variant } = configureProject(projectOf({}), redis, settings, folder).configured.target;
  const header = { target: 'redis', pattern: 'redis/config-power-loss', workload: 'set', nodes: ['n1'], variant };
  expect(await verdictsOf({}, header, folder)).toHaveProperty('writes-before-fault');
  writeFileSync(join(folder, 'redis.conf'), 'appendonly no\n');
  await expect(verdictsOf({}, header, folder)).rejects.toThrow('changed after the run');
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { buildRegistry } from '../controller/build-registry.ts';
import type { Context } from '../controller/context.ts';
import { allPatterns } from '../controller/lookup.ts';
import type { ConfigInput } from '../controller/options/define-config.ts';
import { provenanceOf } from '../controller/results/provenance.ts';
import { defineService } from '../harness/assembly/define-service.ts';
import { flow } from '../harness/service/actions/flow.ts';
import { fixtureFinding } from '../reports/fixtures.ts';
import { pointReplay } from '../reports/replay-command.ts';
import { projectWithSuite } from './suite-project.ts';
import { runCli } from './testing/run-cli.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
afterAll(() => rmSync(folder, { recursive: true }));

const shop = { name: 'shop', container: () => ({ image: 'shop', ports: [80] }) };
const actions = { buy: flow().step('pay', async () => null) };

function projectOf(config: ConfigInput, filters: string[] = [], where = folder, compose: string[] = []) {
  const context = { folder: where, variables: {}, stderr: { write() {} } } as unknown as Context;
  const project = projectWithSuite(
    context,
    { config, registry: buildRegistry(config, {}), url: '' },
    filters,
    ['npm', 'test'],
    compose.length > 0 ? { compose } : {},
  );
  return { ...project, ids: allPatterns(project.registry).map(({ pattern }) => pattern.id) };
}

test('a Compose file is enough, and the replay command ends with the suite and works in any folder', () => {
  const checkout = mkdtempSync(join(folder, 'checkout-'));
  writeFileSync(join(checkout, 'compose.yaml'), "services: { api: { image: shop, ports: ['8080:80'] } }");
  const project = projectOf({}, ['shop/races'], checkout);
  expect(project.ids).toEqual(['shop/races', 'shop/all-or-nothing']);
  const finding = { ...fixtureFinding(), provenance: provenanceOf('shop', project) ?? {} };
  expect(pointReplay(finding, 1, 'suite.POST /a#1')).toMatch(/--point 'suite.POST \/a#1' .* -- npm test$/);
});

test('a file with only stores is refused, until --compose adds the application', () => {
  const checkout = mkdtempSync(join(folder, 'checkout-'));
  writeFileSync(join(checkout, 'compose.yaml'), 'services: { db: { image: postgres } }');
  writeFileSync(join(checkout, 'app.yaml'), 'services: { api: { image: shop, ports: [80] } }');
  const files = ['compose.yaml', 'app.yaml'];
  expect(() => projectOf({}, [], checkout)).toThrow('only stores (db)');
  expect(projectOf({}, [], checkout, files).composeFiles).toEqual(files);
  const targets = [defineService({ ...shop, actions })];
  expect(() => projectOf({ targets }, [], checkout, files)).toThrow('--compose does not apply');
});

test('a command replaces the flows of the one service that is meant', () => {
  const targets = ['shop', 'bank'].map((name) => defineService({ ...shop, name, actions }));
  const knownFailures = ['bank/races', 'bank/kill', 'shop/races'].map((pattern) => ({ pattern, until: '2099-01-01' }));
  expect(() => projectOf({ targets })).toThrow('A command tests one service');
  expect(projectOf({ targets, knownFailures }, ['bank'])).toMatchObject({
    ids: ['bank/races', 'bank/all-or-nothing'],
    config: { knownFailures: [{ pattern: 'bank/races' }] },
  });
});

test('`suite` must be a command, and the only source of requests', () => {
  expect(() => defineService({ ...shop, suite: [] })).toThrow('must be a command');
  expect(() => defineService({ ...shop, suite: 'npm test', actions })).toThrow('cannot be combined with `actions`');
});

test.each([
  ['run --grep absent-title -- consensus systems', 'No pattern matches'],
  ['run -- consensos', 'Did you mean `consensus`'],
  ['run -- npm test', 'no Compose file'],
  ['run consensus --allow-suite-failure', '--allow-suite-failure does not apply'],
  ['run consensus --compose a.yaml', 'There is no Compose file at'],
  ['run --compose a.yaml -- npm test', 'There is no Compose file at'],
  ['run -w sim -- npm test', 'cannot be combined with -w sim'],
  ['replay consensus/split-brain -- npm test', 'not the history of a run with a command'],
])('`%s` says "%s"', async (line, text) => {
  expect((await runCli(folder, line.split(' '))).err).toContain(text);
});

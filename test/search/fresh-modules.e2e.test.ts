/** Each simulated run gets the config file and its drivers in a fresh state. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../testing/program.ts';

const counter = 'let count = 0; const next = () => ++count;';
const drivers = {
  'helper.ts': `${counter} export { next };`,
  'node_modules/esm/package.json': '{ "type": "module", "exports": "./index.js" }',
  'node_modules/esm/index.js': "export { next } from './counter.js';",
  'node_modules/esm/counter.js': `${counter} export { next };`,
  'node_modules/cjs/index.js': "exports.next = require('./counter.js');",
  'node_modules/cjs/counter.js': `${counter} module.exports = next;`,
  'node_modules/lazy/index.js': "exports.next = require('./counter.js');",
  'node_modules/lazy/counter.js': `${counter} module.exports = next;`,
};

/** Each execution adds a line to `executions`. Its reads carry IDs of the official NATS driver, and its node loses all on a restart. */
const config = `
import { appendFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { threadId } from 'node:worker_threads';
import { defineConfig, defineService, httpClient } from 'pitchpole';
import { nuid } from ${JSON.stringify(createRequire(import.meta.url).resolve('@nats-io/transport-node'))};
import * as cjs from 'cjs';
import * as esm from 'esm';
import * as helper from './helper.ts';
${counter}
async function setup() {
  const lazy = createRequire(import.meta.url)('lazy');
  const counts = [next, helper.next, esm.next, cjs.next, lazy.next].map((count) => count());
  appendFileSync('executions', JSON.stringify({ counts, threadId }) + '\\n');
}
const register = httpClient({
  write: ({ key, input, post }) => post('/write/' + key, input),
  read: ({ key, get }) => get('/read/' + key + '/' + nuid.next()),
});
const container = () => ({
  image: 'node:lts-slim',
  command: ['node', '/app/store.mjs'],
  mounts: [{ from: ${JSON.stringify(import.meta.dirname)}, to: '/app' }],
  environment: { FLAWS: JSON.stringify([{ node: 'n1', on: 'restart', does: 'loses all' }]) },
  ports: [80],
  dataFolder: '/data',
});
const db = defineService({ name: 'db', nodes: 1, container, programs: {}, survives: 'kill', setup, clients: { register }, scenario: { rate: 20 } });
export default defineConfig({ targets: [db], builtIn: false, offline: true, world: 'sim' });`;

function projectWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-fresh-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries({ 'pitchpole.config.ts': config, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const executionsIn = (folder: string): { counts: number[]; threadId: number }[] =>
  readFileSync(join(folder, 'executions'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

test.each([
  ['a search on a worker', ['db/generated', '--search', '1m', '--shrink-for', '1s', '-j', '1']],
  ['a default test on the main thread', ['db/kill', '--seeds', '3', '-j', '0']],
])('in %s, a failure, its repetition and its shrinking each get new modules', async (_, words) => {
  const folder = projectWith(drivers);
  const { code, out } = await run(['run', ...words, '--seed', '1'], folder);
  const executions = executionsIn(folder);
  expect([code, out]).toEqual([1, expect.not.stringContaining('not deterministic')]);
  expect(executions.length).toBeGreaterThan(2);
  expect(new Set(executions.map(({ counts }) => counts.join()))).toEqual(new Set(['1,1,1,1,1']));
});

test('a worker is replaced when it holds many ES modules, which Node.js cannot unload', async () => {
  const parts = Array.from({ length: 1000 }, (_, number) => `part-${number}.js`);
  const folder = projectWith({
    ...drivers,
    ...Object.fromEntries(parts.map((part) => [`node_modules/esm/${part}`, ''])),
    'node_modules/esm/counter.js': `${parts.map((part) => `import './${part}';`).join('')} ${counter} export { next };`,
  });
  const { code } = await run(['run', 'db/none', '--seeds', '3', '--duration', '2s', '--seed', '1', '-j', '1'], folder);
  expect(code).toBe(0);
  expect(new Set(executionsIn(folder).map(({ threadId }) => threadId)).size).toBeGreaterThan(1);
});

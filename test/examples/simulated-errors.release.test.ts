/** Simulated services that hang, or whose crash test is not deterministic. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { run } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-simulated-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Stores each key twice. */
const server = `
const keys = [];
require('node:http').createServer(({ method, url }, response) => {
  while (process.env.HANG && method === 'POST');
  if (method === 'POST') keys.push(url.slice(1), url.slice(1));
  response.end(JSON.stringify(keys));
}).listen(80);`;

const config = `
import { atMostOnce, defineService } from 'pitchpole';
let sent = 0;
const define = (name, environment, headers = () => ({})) => defineService({
  name,
  programs: { api: { entry: 'server.js', ports: [80], environment } },
  actions: { add: ({ key, post }) => post('/' + key, null, headers()) },
  invariants: [atMostOnce('added', { action: 'add', read: ({ get }) => get('/') })],
  faults: ['none'],
});
export default {
  builtIn: false,
  targets: [define('hanging', { HANG: '1' }), define('steady', {}), define('counting', {}, () => ({ 'x-sent': String(++sent) }))],
};`;
writeFileSync(join(folder, 'server.js'), server);
writeFileSync(join(folder, 'pitchpole.config.mjs'), config);

it('an endless loop aborts the test and names the node', { timeout: 600_000 }, async () => {
  const { code, out } = await run(['run', 'hanging', '--seeds', '1', '--workers', '1'], folder);
  expect([code === 0, out]).toEqual([false, expect.stringContaining('api has not returned to its event loop')]);
});

it('a crash test fails only if its failure repeats, and is otherwise an error', { timeout: 600_000 }, async () => {
  const steady = await run(['crash', 'steady'], folder);
  expect([steady.code, steady.out], steady.err).toEqual([1, expect.stringContaining('pitchpole crash steady')]);
  const { code, out, err } = await run(['crash', 'counting'], folder);
  expect([code, out], err).toEqual([70, expect.not.stringContaining('FAIL')]);
  expect(out).toMatch(/not deterministic; the first event that differs .* One execution failed: Duplicate effect/s);
});

/** Bugs that the references have no switch for, in small programs that run in the simulator. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { useProject } from '../docs/guides/project.ts';
import { run } from '../testing/program.ts';

const locks = `
const fs = require('node:fs');
const file = '/data/locks.json';
const state = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file, 'utf8')) : { token: 0, held: {}, written: {} };
const { BUG } = process.env;
if (BUG === 'counter') state.token = Math.max(0, ...Object.values(state.held).map(({ token }) => token));
if (BUG === 'fence') state.written = {};
for (const grant of Object.values(state.held)) grant.until = Date.now() + (BUG === 'lease' ? 5_000_000 : 5000);
const actions = {
  acquire(key) {
    if (state.held[key]?.until > Date.now()) return false;
    state.held[key] = { token: ++state.token, until: Date.now() + 5000 };
    return { token: state.token };
  },
  release: (key, token) => state.held[key]?.token === token && delete state.held[key],
  write: (key, token) => token >= (state.written[key] ?? 0) && (state.written[key] = token),
};
function answer(action, key, token) {
  const result = actions[action](key, Number(token));
  fs.mkdirSync('/data', { recursive: true });
  fs.writeFileSync(file, JSON.stringify(state));
  return result;
}`;

const limiter = `
const buckets = {};
function answer(key) {
  const { tokens = 8, at = Date.now() } = buckets[key] ?? {};
  const refill = (Date.now() - at) / 250;
  const available = Math.min(8, tokens + (process.env.BUG && refill < 1 ? 0 : refill));
  buckets[key] = { tokens: available >= 1 ? available - 1 : available, at: Date.now() };
  return available >= 1;
}`;

const server = `
require('node:http').createServer(({ url }, response) => {
  response.setHeader('content-type', 'application/json').end(JSON.stringify(answer(...url.split('/').slice(1))));
}).listen(80);`;

const config = `
import { defineService, lock, rateLimit } from 'pitchpole';
const service = (name, contract) => defineService({
  name,
  programs: { app: { entry: name + '.cjs', ports: [80], environment: { BUG: process.env.BUG ?? '' } } },
  implements: contract,
});
export default { builtIn: false, targets: [
  service('locks', lock({ lease: '5s', freedWithin: '6s', survives: 'kill', tokens: true, client: {
    acquire: ({ key, post }) => post('/acquire/' + key),
    release: ({ key, input, post }) => post('/release/' + key + '/' + input.token),
    write: ({ key, input, post }) => post('/write/' + key + '/' + input.token),
  } })),
  service('limiter', rateLimit({ algorithm: 'token-bucket', limit: 4, per: '1s', burst: 8, scope: 'user', client: {
    request: ({ key, post }) => post('/' + key),
  } })),
] };`;

const project = useProject((folder) => {
  writeFileSync(join(folder, 'locks.cjs'), locks + server);
  writeFileSync(join(folder, 'limiter.cjs'), limiter + server);
  writeFileSync(join(folder, 'pitchpole.config.mjs'), config);
});

test.each([
  ['a counter that is restored from the held locks', 'counter', 'locks/double-grant', 'all-killed', 'Token regression'],
  ['a resource that forgets its newest token', 'fence', 'locks/double-grant', 'all-killed', 'Stale token write'],
  ['a recovered lease in the wrong unit', 'lease', 'locks/deadlock', 'restart-while-held', 'Stuck lock'],
  ['a bucket that drops refills of less than a token', '1', 'limiter/false-limiting', 'user-returns', 'False limiting'],
])('finds %s, and passes its fix', async (_, BUG, pattern, scenario, text) => {
  const words = ['replay', pattern, '--flaw', scenario, '--seed', '1'];
  const failed = await run(words, project(), { BUG });
  expect(failed).toMatchObject({ code: 1, out: expect.stringContaining(text) });
  expect(failed.out).toContain(`\ntimeline ${text}`);
  expect(failed.out, 'the timeline marks the wrong operation').toMatch(/^ {2}✕ *\d+\.\d{3} s /m);
  expect(await run(words, project())).toMatchObject({ code: 0 });
});

test('`check` names the violation and the skipped checkers in one sentence', async () => {
  const words = ['replay', 'limiter/false-limiting', '--scenario', 'user-returns', '--seed', '1', '--json'];
  const { file } = JSON.parse((await run(words, project(), { BUG: '1' })).out);
  const { out } = await run(['check', file], project());
  expect(out).toMatch(/False limiting.*[^.]; retryAfter was skipped/);
});

/** A Node.js module as the service: its formats, what it is handed, and its mistakes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, expectTypeOf, test } from 'vitest';
import {
  type Contract,
  defineService,
  type LockModule,
  type RateLimitModule,
  rateLimit,
  retry,
  type ServiceInput,
} from '../../api/index.ts';
import { type Files, writeProject } from '../../harness/worlds/sim/node/testing/project.ts';
import { problemsIn, runsOf } from './simulated.ts';

const promises = { algorithm: 'fixed-window', limit: 3, per: '1s', scope: 'user' } as const;

function serviceOf(files: Files, contract: Contract = rateLimit(promises), more: Partial<ServiceInput> = {}) {
  const { root, entry } = writeProject(files);
  const stubs = { pay: { as: 'sink' } } as const;
  return defineService({ name: 'mine', module: join(root, entry), stubs, implements: contract, ...more });
}

const counter = `const counts = new Map();
exports.take = (user) => {
  const window = user + ' ' + Math.floor(Date.now() / 1000);
  counts.set(window, (counts.get(window) ?? 0) + 1);
  return counts.get(window) <= 3;
};`;
const limiting = (files: Files) =>
  problemsIn(serviceOf({ ...files, 'node_modules/counter/index.js': counter }), 'heavy-neighbor');

test.each<Files>([
  {
    'a.ts': "import { take } from './b.js'; export default { request: ({ key }: { key: string }) => take(key) };",
    'b.ts': "export { take } from 'counter';",
  },
  { 'a.mjs': "const { take } = await import('counter'); export class A {} export const request = (c) => take(c.key);" },
  { 'a.cjs': "module.exports = { own: require('counter'), request({ key }) { return this.own.take(key); } };" },
])('a correct limiter passes in format %#', async (files) => expect(await limiting(files)).toEqual([]));

test('a limiter that mixes up its users fails', async () => {
  const problems = await limiting({ 'a.cjs': "exports.request = () => require('counter').take('all');" });
  expect(problems).toContain('heavy-neighbor: false-limiting');
});

test.each([
  ['export const limit = 1;', /does not export the function `request`/],
  ['export const request = () => true, remainig = () => 1;', /`remainig`, which is no operation/],
  ['const more = { reset() {} }; export default { request: () => true, ...more };', /`reset` in a way/],
  ['export const request = () => ({ allowed: false });', /"allowed":false}, but must return true or false/],
  ['export function request() {}', /returned undefined/],
  ["\nthrow new Error('no URL');", /failed to load: Error: no URL \(a\.ts:2\)/],
  ["export const setup = () => Promise.reject('no URL');", /failed to load: 'no URL'/],
  ["import 'absent';", /failed to load: .*'absent'/],
])('refuses `%s`', (source, message) =>
  expect(limiting({ 'a.ts': source })).rejects.toMatchObject({
    code: 'bad-usage',
    message: expect.stringMatching(message),
  }),
);

test('an operation that always throws is shown with its line', async () =>
  expect(await limiting({ 'a.ts': 'export const request = () => limiter.take();' })).toEqual([
    expect.stringMatching(/never succeeded.*limiter is not defined \(a\.ts:1\)/),
  ]));

test.each<[Partial<ServiceInput>, string]>([
  [{ module: 'absent.ts' }, 'There is no module'],
  [{ container: () => ({ image: 'a', ports: [] }) }, 'cannot be combined with `container`'],
  [{ implements: rateLimit({ ...promises, client: { request: async () => true } }) }, 'neither `client`'],
])('refuses an option that does not fit (%#)', (more, message) =>
  expect(() => serviceOf({ 'a.ts': '' }, undefined, more)).toThrow(message),
);

test('the module never writes to the real disk', async () => {
  const source = `require('fs').writeFileSync(__dirname + '/written', ''); exports.request = (c) => require('./b.cjs').take(c.key);`;
  const { root, entry } = writeProject({ 'a.cjs': source, 'b.cjs': counter });
  const service = defineService({ name: 'mine', module: join(root, entry), implements: rateLimit(promises) });
  expect(await problemsIn(service, 'heavy-neighbor')).toEqual([]);
  expect(existsSync(join(root, 'written'))).toBe(false);
});

test.each([
  ['{ signal }', false],
  ['{}', true],
])('a canceled retry that passes on %s', async (options, fails) => {
  const source = `import { setTimeout } from 'node:timers/promises';
export const call = ({ key, dependency, signal }) =>
  dependency(key, ${options}).catch(() => setTimeout(1000, 0, ${options}).then(() => dependency(key, ${options})));
export const callAndCancel = call;`;
  const contract = retry({ dependency: 'pay', attempts: 2, delays: ['1s'] });
  const problems = await problemsIn(serviceOf({ 'a.mjs': source }, contract), 'canceled-call');
  expect(problems).toEqual(fails ? ['canceled-call: needless-retry'] : []);
});

test('a wrong return type does not compile', () => {
  expectTypeOf({ request: async () => true }).toExtend<RateLimitModule>();
  expectTypeOf({ request: () => ({ allowed: true }) }).not.toExtend<RateLimitModule>();
  expectTypeOf({ acquire: () => 'yes', release() {} }).not.toExtend<LockModule>();
});

test("a retry of only some server errors is told the list that replaces '5xx', and meets pauses if that failure is known", async () => {
  const source = `export async function call({ key, dependency }) {
    return dependency(key).catch((error) => (error.status >= 502 ? dependency(key) : Promise.reject(error)));
  }`;
  const contract = retry({ dependency: 'pay', attempts: 2, retriesOn: ['5xx'], usesAllAttempts: true });
  const known = [{ anomaly: 'missing-retry' }];
  const [result] = await runsOf(serviceOf({ 'a.mjs': source }, contract), 'generated', 1, { known });
  expect(result?.run.history?.faults.map(({ nemesis }) => nemesis)).toContain('pause');
  expect(JSON.stringify(result?.run.verdicts)).toContain("`retriesOn: ['502', '503', '504']`");
});

/** `pitchpole crash` gives each write of an action a point, or says that it has none. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { CrashResult } from '../../cli/crash/json.ts';
import { run } from '../testing/program.ts';

const bank = `
let total = 1000;
require('node:net').createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(81);
require('node:http').createServer(({ url }, response) => {
  if (!url.endsWith('n=0')) total += url.includes('credit') - url.includes('debit');
  response.end(String(total));
}).listen(80);`;

const api = (start: string, order: string): string => `
const call = (path, method = 'POST') => new Promise((resolve, reject) =>
  require('node:http').request({ host: 'bank', path, method }, (reply) => reply.on('data', resolve)).on('error', reject).end());
const opaque = () => new Promise((resolve) =>
  require('node:net').connect(81, 'bank').on('error', resolve).on('data', resolve).end('hello'));
const transfer = (prefix = '/', suffix = '') => call(prefix + 'debit' + suffix).then(() => call(prefix + 'credit' + suffix));
const every = (period, work) => setInterval(() => work().catch(() => {}), period);
${start};
async function order(key, n) { await call('/audit?' + key); ${order}; }
require('node:http').createServer(({ method, url }, response) => {
  const [, key, n] = url.split('/');
  (method === 'GET' ? call('/', 'GET') : order(key, Number(n))).then((body) => response.end(body), () => response.writeHead(500).end());
}).listen(80);`;

const config = (invariant: string): string => `
import { action, atMostOnce, conserved, defineService } from 'pitchpole';
export default { builtIn: false, targets: [defineService({
  name: 'app',
  programs: { bank: { entry: 'bank.cjs', ports: [80] }, api: { entry: 'api.cjs', ports: [80], after: ['bank'] } },
  clientNodes: ['api'],
  actions: { order: action({ input: ({ index }) => index % 20, run: ({ key, input, post }) => post('/' + key + '/' + input) }) },
  invariants: [conserved('money', { read: async ({ get }) => Number(await get('/')) }), ${invariant}],
})] };`;

function create({ start = '', order = '', invariant = '' }): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-crash-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'bank.cjs'), bank);
  writeFileSync(join(folder, 'api.cjs'), api(start, order));
  writeFileSync(join(folder, 'pitchpole.config.mjs'), config(invariant));
  return folder;
}

async function crash(folder: string, ...flags: readonly string[]) {
  const { code, out, err } = await run(['crash', 'app', '--json', ...flags], folder);
  expect(out, err).not.toBe('');
  const result = JSON.parse(out) as CrashResult;
  return { code, ...result, reasons: [...new Set(result.calls?.omissions.map(({ reason }) => reason))] };
}

it.each([
  [
    'has the label of a heartbeat',
    { start: "every(1000, () => call('/add?uptime'))", order: "await transfer('/add?')" },
  ],
  [
    'a periodic job makes with another number',
    {
      start: "let due = 0; every(500, () => { const n = due; due = 0; return transfer('/', '?n=' + n); })",
      order: 'due++',
    },
  ],
  ['has a name in its path', { order: "await transfer('/', '/' + 'abcd'[n % 4])" }],
  ['only one input causes', { order: 'if (n === 5) await transfer()' }],
  ['is rare, and has the label of a regular call', { order: "if (n === 5) await transfer('/audit?')" }],
  ['comes late', { order: 'setTimeout(() => transfer().catch(() => {}), 8500)' }],
])('finds the bug in a transfer that %s', async (_, service) => {
  const { code, points } = await crash(create(service));
  expect([code, points.filter(({ outcome }) => outcome === 'FAIL').length]).toEqual([1, 1]);
});

const hidden = { start: 'every(1000, opaque)', order: 'await opaque()' };

it.each([
  ['cannot be caused again', { order: "if (key === 'order-5') await transfer()" }, 'irregular'],
  ['is one more with a regular label', { order: "if (key === 'order-5') await transfer('/audit?')" }, 'irregular'],
  ['first comes among the faults', { order: 'if (n >= 13) await transfer()' }, 'irregular'],
  ['is on an opaque link with a heartbeat', hidden, 'indistinct'],
])('is inconclusive if a write %s', async (_, service, reason) => {
  expect(await crash(create(service))).toMatchObject({
    code: 2,
    partial: true,
    reasons: expect.arrayContaining([reason]),
  });
});

it('passes a sound service with periodic jobs and a login, and counts their calls', async () => {
  const start = `let token;
    every(1000, () => call('/audit?at=' + Date.now()));
    every(2000, () => call('/lease'));
    every(60000, () => call('/cleanup'))`;
  const folder = create({ start, order: "token ??= await call('/login')" });
  expect((await crash(folder, '--point', 'order/api/lose-reply/bank:POST /lease')).code).toBe(0);
  const { code, partial, points, calls } = await crash(folder);
  expect([code, partial, points.length]).toEqual([0, false, 4]);
  expect(calls?.background).toBeGreaterThan(200);
  expect(calls?.omissions).toContainEqual(
    expect.objectContaining({ call: 'api → bank: POST /login', reason: 'setup' }),
  );
});

it('a heartbeat gets no points although it comes during every recorded request', async () => {
  const order = "await new Promise((done) => setTimeout(done, 800)); await call('/log')";
  const { points } = await crash(create({ start: "every(2000, () => call('/lease'))", order }), '--list');
  expect([...new Set(points.map(({ call }) => call))]).toEqual(['api → bank: POST /audit', 'api → bank: POST /log']);
});

it('a shortened sweep keeps its exit code, and is partial in the terminal and in the report', async () => {
  const folder = create(hidden);
  const { code, out } = await run(['crash', 'app', '--points', '1'], folder);
  expect([code, out]).toEqual([0, expect.stringMatching(/PASS \(partial\) .* 3 not tried.*\s+Recorded \d+ calls/)]);
  const report = readFileSync(
    resolve(folder, /report +(\S+)/.exec(out)?.[1] ?? '', '../app-crash-points.html'),
    'utf8',
  );
  expect([report.includes('(partial)'), /Recorded \d+ calls/.test(report)]).toEqual([true, true]);
});

it('--list prints the IDs and injects no fault, and a budget that allows no point is no pass', async () => {
  const folder = create({});
  const { code, out } = await run(['crash', 'app', '--list', '--action', 'order'], folder);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/^order\/api\/hold\/bank:POST \/audit$.*SKIPPED.*4 points listed.* 0 faults/ms),
  ]);
  expect(await crash(folder, '--budget', '1ms')).toMatchObject({ code: 2, outcome: 'INCONCLUSIVE', partial: true });
});

it('passes no point if an invariant was not tested', async () => {
  const { code, points } = await crash(
    create({ invariant: "atMostOnce('sent', { action: 'order', read: async () => [] })" }),
  );
  expect([code, ...new Set(points.map(({ outcome }) => outcome))]).toEqual([2, 'INCONCLUSIVE']);
});

/** Tests the run server on loopback: its pages, and that it serves nothing outside its folder. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { get, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createStore } from '../../harness/histories/store.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { lacksChromium, launchChromium, openPage, violationsIn } from '../../test/testing/chromium.ts';
import { fixtureFinding, fixtureSuite, hostileStrings } from '../fixtures.ts';
import { writePages } from '../html/write.ts';
import { findResultsFolders } from './folders.ts';
import { createLiveFile } from './live.ts';
import { createRunServer } from './server.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-serve-'));
const root = join(folder, 'runs');
const ids = ['2026-12-19-020000-00000001', '2026-12-20-020000-00000002', '2026-12-21-020000-00000003'] as const;
let server: Server;
let address = '';

beforeAll(async () => {
  const good = fixtureFinding({ operations: 40 });
  const bad = fixtureFinding({ operations: 40, ends: 'violation', hostile: true });
  for (const [place, id] of ids.entries()) save(id, place === 0 ? good : bad);
  writeFileSync(join(folder, 'secret.txt'), 'private content');
  symlinkSync(join(folder, 'secret.txt'), join(root, ids[0], 'way-out.txt'));
  const others = () => findResultsFolders(folder).map((found) => ({ folder: found, name: relative(folder, found) }));
  server = createRunServer({ root, others, readSuite: (run) => readSuite(run, 'findings') });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

function save(id: string, finding: Finding): void {
  const suite = { ...fixtureSuite([finding]), id };
  const store = createStore(root, id);
  store.saveResult(suite);
  writePages(suite, store.folder);
}

/** Sends the path as written, without normalizing it. */
async function ask(
  path: string,
  host = 'localhost',
): Promise<{ status: number | undefined; type: string; text: string }> {
  const { port } = server.address() as AddressInfo;
  const request = get({ host: '127.0.0.1', port, path, headers: { host } });
  const [response] = await once(request, 'response');
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) text += chunk;
  return { status: response.statusCode, type: response.headers['content-type'], text };
}

it('lists past runs, newest first, and when a pattern started failing', async () => {
  const { text } = await ask('/');
  expect([...text.matchAll(/index\.html">(.*?)<\/a>/g)].map(([, date]) => date)).toEqual([
    '2026-12-21 02:00:00',
    '2026-12-20 02:00:00',
    '2026-12-19 02:00:00',
  ]);
  expect(text).toContain('FAIL (regressed) since 2026-12-20 02:00:00 (2 runs); before that PASS (reproduced)');
});

it("links a run's report once it is written, after the result", async () => {
  const id = '2026-12-18-020000-00000000';
  const suite = { ...fixtureSuite([fixtureFinding({ operations: 40 })]), id };
  const store = createStore(root, id);
  store.saveResult(suite);
  expect((await ask('/')).text).not.toContain(`/runs/${id}/index.html`);
  writePages(suite, store.folder);
  expect((await ask('/')).text).toContain(`/runs/${id}/index.html`);
  rmSync(store.folder, { recursive: true });
});

it('lists, serves and compares a run that was stored with --results, and nothing around it', async () => {
  const suite = { ...fixtureSuite([fixtureFinding({ operations: 40 })]), id: '2026-12-20-120000-00000009' };
  const store = createStore(root, suite.id, { folder: join(folder, 'ci', 'report') });
  store.saveResult(suite);
  writePages(suite, store.folder);
  writeFileSync(join(folder, 'ci', 'result.json'), '{"of":"another program"}');
  const { text } = await ask('/');
  const links = [...text.matchAll(/href="\.([^"]*)\/index\.html">(.*?)<\/a>/g)];
  expect(links.map(([, , date]) => date?.slice(8))).toEqual([
    '21 02:00:00',
    '20 12:00:00',
    '20 02:00:00',
    '19 02:00:00',
  ]);
  expect(text).toContain('(in ci/report)');
  const path = links[1]?.[1] ?? '';
  expect((await ask(`${path}/index.html`)).status).toBe(200);
  expect((await ask(`${path}/..%2Fresult.json`)).status).toBe(404);
  expect((await ask('/runs/undefined@ci/result.json')).status).toBe(404);
  expect((await ask(`/compare?before=${ids[0]}&after=${path.slice('/runs/'.length)}`)).status).toBe(200);
  rmSync(join(folder, 'ci'), { recursive: true });
});

it('compares two runs, changes first', async () => {
  const { text } = await ask(`/compare?before=${ids[0]}&after=${ids[1]}`);
  expect(text).toContain('The result changed for 1 of 1 pattern.');
  expect(text).toMatch(/before: 2026-12-19 02:00:00.*after: 2026-12-20/);
  expect(text.indexOf('<h2>Changed</h2>')).toBeGreaterThan(0);
  expect((await ask(`/compare?before=${ids[1]}&after=${ids[2]}`)).text).toContain('has the same result in both runs');
  expect((await ask('/compare?before=..&after=x')).status).toBe(404);
});

it('shows a run in progress only while its process is alive', async () => {
  const id = '2026-12-22-020000-00000004';
  mkdirSync(join(root, id));
  const { reporter, remove } = createLiveFile(join(root, id), (action) => action());
  const patterns = ['consensus/split-brain', 'lock/starvation'];
  reporter.start({ version: '0.1.0', world: 'sim', baseSeed: 1, seeds: 8, patterns });
  reporter.finding(fixtureFinding({ operations: 40, ends: 'violation' }));
  expect((await ask('/')).text).toMatch(/Running now: 2026-12-22 02:00.* 1 of 2 patterns in the simulator/s);
  // No process has this id.
  writeFileSync(join(root, id, 'live.json'), JSON.stringify({ process: 2 ** 30, patterns, done: [], running: [] }));
  expect((await ask('/')).text).not.toContain('Running now: 2026');
  remove();
});

it('serves the runs folder, with unknown file types as plain text', async () => {
  expect(await ask(`/runs/${ids[0]}/index.html`)).toMatchObject({ status: 200, type: 'text/html; charset=utf-8' });
  expect((await ask(`/runs/${ids[0]}/`)).text).toContain('All runs');
  writeFileSync(join(root, ids[0], 'n1.log'), hostileStrings[0]);
  expect(await ask(`/runs/${ids[0]}/n1.log`)).toEqual({
    status: 200,
    type: 'text/plain; charset=utf-8',
    text: hostileStrings[0],
  });
});

it.each([
  '/runs/../secret.txt',
  '/runs/%2e%2e/secret.txt',
  '/runs/..%2fsecret.txt',
  `/runs/${ids[0]}/..%2f..%2f..%2fsecret.txt`,
  `/runs/${ids[0]}/way-out.txt`,
  '/runs//secret.txt',
  '/runs/%00',
  '/runs/%',
  '/runs/',
  '/secret.txt',
  '//secret.txt',
])('serves nothing outside the folder: %s', async (path) => {
  expect((await ask(path)).text).not.toContain('private content');
  expect((await ask(path)).status).toBe(404);
});

it('rejects unknown host names, to prevent DNS rebinding', async () => {
  expect((await ask('/', 'pitchpole.example')).status).toBe(403);
  expect((await ask('/', '127.0.0.1:80')).status).toBe(200);
});

describe.skipIf(lacksChromium('the server of runs'))('in a browser', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterAll(() => browser?.close());

  it.each([
    ['light', 1280],
    ['dark', 390],
  ] as const)('is accessible and works by keyboard: %s, %i px wide', async (colorScheme, width) => {
    const running = join(root, '2026-12-23-020000-00000005');
    mkdirSync(running, { recursive: true });
    const { reporter, remove } = createLiveFile(running, (action) => action());
    onTestFinished(remove);
    reporter.start({ version: '0.1.0', world: 'sim', baseSeed: 1, seeds: 8, patterns: ['consensus/split-brain'] });
    const options = { colorScheme, viewport: { width, height: 900 }, bypassCSP: true };
    const { page, complaints } = await openPage(browser, address, options);
    await page.getByText('Running now: 2026-12-23').waitFor();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    expect(await violationsIn(page)).toEqual([]);
    await page.getByRole('radio', { name: `before: ${ids[0]}` }).focus();
    await page.keyboard.press('Space');
    await page.keyboard.press('Enter');
    await page.waitForURL(/compare/);
    expect(await page.innerText('.sentence')).toContain('1 of 1 pattern');
    expect(await violationsIn(page)).toEqual([]);
    await page.getByRole('link', { name: 'FAIL (regressed)' }).first().click();
    await page.waitForSelector('main.live .replay');
    expect(await page.evaluate('window.pwned')).toBeUndefined();
    expect(complaints).toEqual([]);
    await page.context().close();
  });
});

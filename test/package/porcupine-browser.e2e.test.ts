/**
 * Runs the built `porcupine-ts` and `porcupine-ts/workers` in a real browser, in the main thread and in Web Workers.
 * Skipped if Chromium is not installed.
 *
 * Nothing is bundled. The page resolves the package through an import map. Workers have no import map, so they get the
 * model's URL.
 */
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, normalize } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacksChromium, launchChromium } from '../testing/chromium.ts';
import { root } from '../testing/program.ts';

const dist = join(root, 'checkers/porcupine/dist');
const page = `<!doctype html><title>porcupine-ts</title>
<script type="importmap">{ "imports": { "porcupine-ts": "/index.js", "porcupine-ts/workers": "/workers/index.js" } }</script>`;

/** Runs in the page. Each key is written and then read. A read of a key in `wrong` returns a value that was never written. */
const shared = `
  const history = (keys, wrong = []) => Array.from({ length: keys }, (_, key) => [
    { process: key, input: { action: 'put', key: 'k' + key, value: 'v' }, call: 0, return: 1 },
    { process: key, input: { action: 'get', key: 'k' + key }, output: wrong.includes(key) ? 'w' : 'v', call: 2, return: 3 },
  ]).flat();
  const { checkOperations, keyValue, verifyLinearization } = await import('porcupine-ts');
  const { checkInWorkers, webHandle } = await import('porcupine-ts/workers');
  const summarize = ({ verdict, counterexample }) => ({ verdict, core: counterexample?.core, message: counterexample?.message });
`;

describe.skipIf(lacksChromium('porcupine-ts'))('porcupine-ts in a browser', () => {
  let server: Server;
  let browser: Browser;
  let pageErrors: string[];
  let tab: Page;

  beforeAll(async () => {
    server = createServer((request, response) => {
      const path = normalize(new URL(request.url ?? '/', 'http://localhost').pathname);
      if (path === '/') {
        response.setHeader('content-type', 'text/html').end(page);
        return;
      }
      readFile(join(dist, path)).then(
        (bytes) => response.setHeader('content-type', 'text/javascript').end(bytes),
        () => response.writeHead(404).end(),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    browser = await launchChromium();
    tab = await browser.newPage();
    pageErrors = [];
    tab.on('pageerror', (error) => pageErrors.push(error.message));
    tab.on('requestfailed', (request) => pageErrors.push(`could not load ${request.url()}`));
    await tab.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  });
  afterAll(async () => {
    await browser?.close();
    server?.close();
  });

  const inPage = (body: string): Promise<unknown> => tab.evaluate(`(async () => {${shared}${body}})()`);

  it('checks a history in the main thread and returns evidence', async () => {
    const [valid, invalid] = (await inPage(`
      const good = checkOperations(keyValue(), history(5));
      const fault = verifyLinearization(keyValue(), history(5), good.linearizations);
      return [{ ...summarize(good), fault }, summarize(checkOperations(keyValue(), history(5, [3])))];
    `)) as [object, object];
    expect(valid).toMatchObject({ verdict: 'valid', fault: undefined });
    expect(invalid).toMatchObject({ verdict: 'invalid', core: [7] });
  });

  it('gives the same results in Web Workers', async () => {
    const started: string[] = [];
    tab.on('worker', (worker) => started.push(new URL(worker.url()).pathname));
    const result = (await inPage(`
      const model = { module: new URL('/index.js', location.href), name: 'keyValue' };
      const inWorkers = (operations) => checkInWorkers(model, operations, { workers: 2, keepFree: true });
      const good = await inWorkers(history(60));
      const fault = verifyLinearization(keyValue(), history(60), good.linearizations);
      const bad = history(60, [17, 41]);
      return { good: { ...summarize(good), fault }, bad: summarize(await inWorkers(bad)), mainThread: summarize(checkOperations(keyValue(), bad)) };
    `)) as { good: object; bad: object; mainThread: object };
    expect(result.good).toMatchObject({ verdict: 'valid', fault: undefined });
    expect(result.bad).toMatchObject({ verdict: 'invalid', core: [35] });
    expect(result.bad).toEqual(result.mainThread);
    expect(started).toEqual(Array(4).fill('/workers/worker.js'));
    // All workers have been terminated, but the browser may report that a little later.
    await Promise.all(tab.workers().map((worker) => worker.waitForEvent('close')));
    expect(pageErrors).toEqual([]);
  });

  it('rejects instead of hanging if a worker cannot start', async () => {
    const error = await inPage(`
      const model = { module: new URL('/index.js', location.href), name: 'keyValue' };
      const spawn = () => webHandle(new Worker('/absent.js', { type: 'module' }));
      return checkInWorkers(model, history(4), { keepFree: true, spawn }).catch(({ message }) => message);
    `);
    expect(error).toMatch(/^a worker failed: /);
  });
});

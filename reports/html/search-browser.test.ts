/** Tests the pages of a search in Chromium. Skipped if Chromium is not installed. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { addCosts } from '../../harness/core/costs/model.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { mergeSearches } from '../../harness/loop/search/results.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { lacksChromium, launchChromium, openPage, violationsIn } from '../../test/testing/chromium.ts';
import { fixtureSuite, hostileStrings } from '../fixtures.ts';
import { failedRun, runWith, searchFinding } from '../search/fixtures.ts';
import { renderFinding } from './render.ts';

function merged(one: Finding, other: Finding): Finding {
  const tests = [...one.tests, ...other.tests];
  const search = mergeSearches(
    tests.flatMap((result) => result.search ?? []),
    undefined,
  );
  return {
    ...one,
    tests: [{ ...itemAt(tests, 0), ...defined({ search, costs: addCosts(tests.map(({ costs }) => costs)) }) }],
  };
}

describe.skipIf(lacksChromium('the page of a search'))('the page of a search', { timeout: 30_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-search-page-'));
  let browser: Browser;

  beforeAll(async () => {
    const run = failedRun(folder);
    const splitBrain = runWith({ name: 'split-brain', because: 'Split brain: two leaders.', operations: [] });
    const findings = {
      failure: searchFinding(20, [run]),
      several: searchFinding(20, [splitBrain, run, runWith()]),
      pass: searchFinding(20),
      shards: merged(searchFinding(20), searchFinding(30)),
    };
    for (const [name, finding] of Object.entries(findings))
      writeFileSync(join(folder, `${name}.html`), renderFinding(finding, fixtureSuite([finding]), false, folder));
    browser = await launchChromium();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** The test fails if the page has logged an error or made a request. */
  async function open(file: string, options: BrowserContextOptions = {}): Promise<Page> {
    const { page, complaints } = await openPage(browser, new URL(file, pathToFileURL(`${folder}/`)).href, options);
    if (options.javaScriptEnabled !== false) await page.waitForSelector('main.live');
    onTestFinished(async () => {
      await page.context().close();
      expect(complaints).toEqual([]);
    });
    return page;
  }

  it.each([
    ['failure', 'light', 1280],
    ['failure', 'dark', 360],
    ['pass', 'dark', 1280],
    ['pass', 'light', 360],
    ['several', 'light', 400],
    ['shards', 'dark', 400],
  ] as const)(
    'of a %s is accessible, fits, and shows text as text: %s, %i px wide',
    async (name, colorScheme, width) => {
      const page = await open(`${name}.html`, { colorScheme, viewport: { width, height: 900 }, bypassCSP: true });
      await page.evaluate(
        "document.querySelectorAll('.case, .nodes details, .package, .costs details').forEach((one) => { one.open = true; })",
      );
      expect(await violationsIn(page)).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      expect([await page.evaluate('window.pwned'), await page.locator('#escaped, img, [onload]').count()]).toEqual([
        undefined,
        0,
      ]);
      const text = await page.innerText('main');
      expect(hostileStrings.filter((string) => text.includes(string)).length).toBeGreaterThanOrEqual(3);
      expect(text.replace(/[\n\t]/g, '')).not.toMatch(/[\p{Cc}\u202e]/u);
    },
  );

  it('shows the nodes at the step or moment that the keyboard or the pointer chooses', async () => {
    const page = await open('failure.html');
    const nodes = (): Promise<string> => page.innerText('.nodes');
    expect(await nodes()).toMatch(/Stacks of n1\s+raft.runCandidate.*Stacks of n2\s+n2 was down/s);
    await page.locator('.row[tabindex="0"]').press('Home');
    await page.keyboard.press('ArrowDown');
    expect([await page.innerText('.row:focus'), page.url()]).toEqual([
      expect.stringContaining('n1 is cut off'),
      expect.stringMatching(/#1\/step2$/),
    ]);
    expect(await nodes()).toMatch(/at 4.000 s.*role\s+leader\s+follower.*line 799:.*inspect \S+ --at step2/s);
    expect(await page.textContent('.nodes')).toContain('3 probe packets');
    expect(await nodes()).not.toMatch(/Stacks of|line 753:/);
    await page.getByLabel('Earlier: n1').press('Enter');
    await page.getByText('line 753:').waitFor();
    await page.getByRole('slider').press('ArrowLeft');
    expect(await nodes()).toMatch(/^The nodes at 3\.9\d\d s.*--at 3\.9\d+s/s);
    await page.locator('.bar.wrong rect').click();
    expect(await page.innerText('.row[aria-current=true]')).toContain('read k1 at n1');
  });

  it('lists each failure and each trial without a verdict, and opens the one in the URL', async () => {
    const page = await open('several.html#2/step1');
    expect(await page.locator('.case > summary').allInnerTexts()).toEqual(
      ['Split brain', 'Read of k1', 'did not take effect'].map((text) => expect.stringContaining(text)),
    );
    expect(await page.innerText('.nodes h2')).toBe('The nodes at 3.500 s');
    expect(await page.textContent('.case.inconclusive code')).toBe('npx pitchpole replay runs/undecided.jsonl');
  });

  it('brings the nodes into view in a narrow window, and keeps a chosen row where it is', async () => {
    const page = await open('failure.html#1/end', { viewport: { width: 400, height: 800 } });
    const topOf = async (selector: string) => (await page.locator(selector).boundingBox())?.y ?? Number.NaN;
    expect(await topOf('.nodes')).toBeLessThan(600);
    await page.click('[data-id=step1]');
    await page
      .locator('[data-id=step2]')
      .evaluate((row) => row.scrollIntoView({ block: 'center', behavior: 'instant' }));
    const before = await topOf('[data-id=step2]');
    await page.click('[data-id=step2]');
    expect(Math.abs((await topOf('[data-id=step2]')) - before)).toBeLessThan(2);
  });

  it('leads from a worst value to its run', async () => {
    const page = await open('pass.html');
    await page.locator('.costs td a').first().click();
    expect(await page.innerText('.costs li:target')).toContain('npx pitchpole replay');
  });

  it('tells a failure once, also without JavaScript', async () => {
    const page = await open('failure.html', { javaScriptEnabled: false });
    const text = (await page.locator('main > :not(.costs)').allTextContents()).join();
    for (const fact of ['Read of k1', 'n1 is cut off', 'pitchpole replay', 'Log of n1'])
      expect(text.split(fact), fact).toHaveLength(2);
  });
});

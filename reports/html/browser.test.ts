/**
 * Tests the report in Chromium, opened from a file, with and without JavaScript. Skipped if
 * Chromium is not installed.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacksChromium, launchChromium, type OpenedPage, openPage } from '../../test/testing/chromium.ts';
import { fixtureFinding, fixtureSuite, hostileStrings } from '../fixtures.ts';
import { pageName } from '../model.ts';
import { writePages } from './write.ts';

describe.skipIf(lacksChromium('the report'))('the report in a browser', () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-report-'));
  const plain = fixtureFinding({ flaws: ['stale-read', 'vote-not-persisted'] });
  const hostile = fixtureFinding({ hostile: true, ends: 'violation' });
  const small = fixtureFinding({ shrunk: true });
  const large = fixtureFinding({ operations: 5_001 });
  let browser: Browser;

  beforeAll(async () => {
    for (const [name, finding] of [
      ['plain', plain],
      ['hostile', hostile],
      ['small', small],
      ['large', large],
    ] as const) {
      mkdirSync(join(folder, name));
      writePages(fixtureSuite([finding]), join(folder, name));
    }
    browser = await launchChromium();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(file: string, options: BrowserContextOptions = {}): Promise<OpenedPage> {
    const opened = await openPage(browser, new URL(file, pathToFileURL(`${folder}/`)).href, options);
    if (options.javaScriptEnabled !== false) await opened.page.waitForSelector('main.live');
    return opened;
  }

  const report = `plain/${pageName(plain)}`;

  it('shows the verdict, the sentence and the replay command with JavaScript off', async () => {
    const { page } = await open(report, { javaScriptEnabled: false });
    const text = await page.innerText('body');
    expect(text).toContain('PASS (reproduced)');
    expect(text).toContain(plain.pattern.title);
    expect(text).toContain(`npx pitchpole replay ${plain.pattern.id}`);
    expect(text).toContain('Two nodes act as leader.');
    await page.context().close();
  });

  it('starts without errors, warnings or requests', async () => {
    for (const file of [report, 'plain/index.html', `small/${pageName(small)}`]) {
      const { page, complaints } = await open(file);
      expect(complaints).toEqual([]);
      await page.context().close();
    }
  });

  it('escapes all text from the system under test', async () => {
    const { page, complaints } = await open(`hostile/${pageName(hostile)}`);
    expect(await page.evaluate('window.pwned')).toBeUndefined();
    expect(await page.locator('#escaped, img, svg[onload]').count()).toBe(0);
    expect(complaints).toEqual([]);
    const text = await page.innerText('body');
    expect(hostileStrings.some((string) => text.includes(string))).toBe(true);
    expect(text).toContain('\\u001b]0;pwned');
    expect(text.replace(/[\n\t]/g, '')).not.toMatch(/[\p{Cc}\u202e]/u);
    const source = readFileSync(join(folder, `hostile/${pageName(hostile)}`), 'utf8');
    for (const string of hostileStrings) expect(source).not.toContain(string);
    await page.context().close();
  });

  it('handles keys and keeps the selection in the URL', async () => {
    const { page, complaints } = await open(report);
    await page.keyboard.press('e');
    expect(await page.evaluate('location.hash')).toMatch(/^#stale-read\/buggy\/op\d+/);
    await page.keyboard.press('f');
    expect(await page.evaluate('location.hash')).toContain('/fixed');
    await page.keyboard.press('?');
    expect(await page.locator('[role=dialog]').isVisible()).toBe(true);
    await page.keyboard.press('Escape');
    expect(await page.locator('[role=dialog]').count()).toBe(0);
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it("draws a large run's chart when it comes into view", async () => {
    const { page } = await open(`large/${pageName(large)}`);
    expect(await page.locator('.plot canvas').count()).toBe(0);
    await page.locator('.plot').nth(1).scrollIntoViewIfNeeded();
    await page.locator('.plot').nth(1).locator('canvas').waitFor();
    await page.context().close();
  });

  it('draws the charts without scrolling, as a screenshot needs, and filters the operations', async () => {
    const { page, complaints } = await open(report);
    await page.locator('.plot').nth(1).locator('canvas').waitFor();
    await page.click('.raw summary');
    await page.fill('.raw input', '#299');
    await page.locator('.raw', { hasText: 'showing 1–1 of 1' }).waitFor();
    await page.fill('.raw input', 'client 1');
    expect(new Set(await page.locator('.raw td:nth-child(2)').allInnerTexts())).toEqual(new Set(['1']));
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it('selects the operation in the URL', async () => {
    const { page, complaints } = await open(`${report}#stale-read/fixed/op7`);
    expect(await page.innerText('aside.selected')).toContain('#7 ');
    expect(await page.innerText('aside.selected')).toContain('fixed run');
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it('scrolls a wide timeline to the violation', async () => {
    const { page } = await open(report, { viewport: { width: 390, height: 900 } });
    await page.waitForFunction('document.querySelector(".flaw[open] .what-happened .lane-scroll").scrollLeft > 0');
    await page.context().close();
  });

  it('filters the index as the user types', async () => {
    const { page } = await open('plain/index.html');
    await page.getByRole('searchbox').fill('lock');
    expect(await page.innerText('#filter-count')).toBe('0 of 1');
    expect(await page.locator('.tile').isVisible()).toBe(false);
    await page.getByRole('searchbox').fill('split reproduced');
    expect(await page.locator('.tile').isVisible()).toBe(true);
    await page.context().close();
  });

  it('shows the shrunk run and its point of no return first, and the original run on request', async () => {
    const { page, complaints } = await open(`small/${pageName(small)}`);
    const text = await page.innerText('.what-happened');
    expect(text).toContain('The smallest run that still fails: ');
    expect(text).toMatch(/Inevitable from .* on/);
    await page.keyboard.press('f');
    expect(await page.evaluate('location.hash')).toContain('/buggy');
    expect(await page.innerText('.what-happened')).toContain('Excerpt of the buggy run');
    expect(await page.innerText('.what-happened')).not.toContain('Inevitable');
    expect(complaints).toEqual([]);
    await page.context().close();
  });
});

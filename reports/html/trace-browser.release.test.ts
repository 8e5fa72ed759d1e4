/** Tests the trace in Chromium. Set `PITCHPOLE_SCREENSHOTS` to a folder to keep screenshots. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { lacksChromium, launchChromium, type OpenedPage, openPage, violationsIn } from '../../test/testing/chromium.ts';
import { fixtureSuite, hostileControls, hostileStrings } from '../fixtures.ts';
import { lostJob, lostJobFinding } from '../trace/fixtures.ts';
import { writePages } from './write.ts';

describe.skipIf(lacksChromium('the trace'))('the trace in a browser', { timeout: 120_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-trace-'));
  let browser: Browser;

  beforeAll(async () => {
    for (const [name, extra] of Object.entries({
      plain: '',
      hostile: ` ${hostileStrings.join('')}${hostileControls}`,
    })) {
      mkdirSync(join(folder, name));
      writePages(fixtureSuite([lostJobFinding(join(folder, name), lostJob(extra))]), join(folder, name));
    }
    browser = await launchChromium();
  }, 60_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(name: string, hash = '', options: BrowserContextOptions = {}): Promise<OpenedPage> {
    const address = `${pathToFileURL(join(folder, name, 'shop-actions-kill-docker.html')).href}${hash}`;
    const opened = await openPage(browser, address, { viewport: { width: 1400, height: 900 }, ...options });
    await opened.page.waitForSelector('main.live');
    return opened;
  }

  const rowsOf = (page: Page): Promise<string[]> => page.locator('.trace-rows td.text').allInnerTexts();

  it.each(['light', 'dark'] as const)('explains a lost job one click from the picture: %s', async (colorScheme) => {
    const { page, complaints } = await open('plain', '', { colorScheme, bypassCSP: true });
    await page.locator('.particulars').getByRole('link', { name: 'Open the trace of order-3' }).click();
    let above = 0;
    for (const text of ['COMMIT', 'order placed key=order-3', 'api-1 killed', 'order repeated key=order-3']) {
      const box = await page.locator('.trace-rows tr', { hasText: text }).boundingBox();
      expect(box?.y, text).toBeGreaterThan(above);
      expect(box?.y, text).toBeLessThan(880);
      above = box?.y ?? 0;
    }
    expect(await page.innerText('.trace-error')).toContain('job lookup failed for order 11');
    expect(await page.innerText('.trace-missing')).toContain('api → redis: LPUSH');
    expect(await page.innerText('.trace-exchange')).toMatch(/POST \/orders.*order-3.*No response.*other side closed/s);
    expect(await page.evaluate('location.hash')).toBe('#actions-kill/run/op3');
    expect(await violationsIn(page)).toEqual([]);
    expect(complaints).toEqual([]);
    const screenshots = process.env.PITCHPOLE_SCREENSHOTS;
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, `trace-${colorScheme}.png`) });
    await page.context().close();
  });

  it('shows concurrent calls as such, and the response of another attempt', async () => {
    const { page } = await open('plain', '#actions-kill/fixed/op3');
    await page.getByLabel('concurrent calls').check();
    expect(await page.locator('.trace-rows tr', { hasText: 'LPUSH jobs 10' }).innerText()).toContain('concurrent');
    await page.getByRole('button', { name: /^#6/ }).click();
    await page.locator('.trace-exchange', { hasText: '{"id":11}' }).waitFor();
    expect(await page.evaluate('location.hash')).toBe('#actions-kill/run/op6');
    await page.getByRole('searchbox', { name: 'Search calls' }).fill('ready');
    await page.getByRole('button', { name: 'Show 1 more match in the whole run' }).click();
    await expect.poll(() => rowsOf(page)).toEqual(['database system is ready to accept connections']);
    await page.context().close();
  });

  it('searches the logs, filters them by service, and names the download without a variant', async () => {
    const { page, complaints } = await open('plain');
    await page.getByRole('link', { name: 'Search the logs' }).click();
    await page.getByRole('searchbox', { name: 'Search calls' }).fill('ORDER=12 (');
    await expect.poll(() => rowsOf(page)).toEqual([]);
    await page.getByRole('searchbox', { name: 'Search calls' }).fill('ORDER=12');
    await expect.poll(() => rowsOf(page)).toHaveLength(2);
    await page.getByRole('button', { name: 'worker', exact: true }).click();
    await expect.poll(() => rowsOf(page)).toEqual(['05:11:25 order shipped order=12']);
    await page.keyboard.press('Escape');
    await page.locator('.trace').waitFor({ state: 'detached' });
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('download JSONL').click()]);
    expect(download.suggestedFilename()).toBe('shop-actions-kill-run-0x5eed1a7e.jsonl');
    expect(complaints).toEqual([]);
    await page.context().close();
  });

  it('keeps recorded text as text, within a narrow window', async () => {
    const { page, complaints } = await open('hostile', '#actions-kill/run/op6', {
      viewport: { width: 390, height: 900 },
    });
    for (const part of ['.trace-exchange', '.trace-call-row', '.trace-log-row']) {
      const text = await page.locator(part).first().innerText();
      for (const string of hostileStrings) expect(text).toContain(string);
      expect(text.replace(/[\n\t]/g, '')).not.toMatch(/[\p{Cc}\u202e]/u);
    }
    expect(await page.evaluate('window.pwned')).toBeUndefined();
    expect(await page.locator('#escaped, img, svg[onload]').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(390);
    expect(complaints).toEqual([]);
    await page.context().close();
  });
});

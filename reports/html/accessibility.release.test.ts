/** Audits a report and its index in Chromium: light and dark, wide and narrow. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { lacksChromium, launchChromium, openPage, violationsIn } from '../../test/testing/chromium.ts';
import { fixtureFinding, fixtureSuite } from '../fixtures.ts';
import { pageName } from '../model.ts';
import { writePages } from './write.ts';

const finding = fixtureFinding({ flaws: ['stale-read', 'vote-not-persisted'] });

it.skipIf(lacksChromium('the report')).each([
  ['light', 1280],
  ['dark', 1280],
  ['light', 390],
  ['dark', 390],
] as const)('the report is accessible: %s, %i px wide', async (colorScheme, width) => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-report-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writePages(fixtureSuite([finding]), folder);
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const options = { colorScheme, viewport: { width, height: 900 }, bypassCSP: true };
  for (const file of [pageName(finding), 'index.html']) {
    const { page } = await openPage(browser, pathToFileURL(join(folder, file)).href, options);
    await page.waitForSelector('main.live');
    expect(await violationsIn(page)).toEqual([]);
    const overflow = await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');
    expect(overflow).toBe(0);
  }
});

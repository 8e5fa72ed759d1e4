/**
 * Launches the system's Chromium for browser tests. If it is missing, the tests are skipped, or fail if
 * `PITCHPOLE_REQUIRE_BROWSER=1`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

const executablePath = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'chromium'))
  .find((file) => existsSync(file));

/** Returns true and prints a notice if the tests of `what` must be skipped. */
export function lacksChromium(what: string): boolean {
  if (executablePath !== undefined || process.env.PITCHPOLE_REQUIRE_BROWSER === '1') return false;
  console.log(`skipped: ${what} in a browser (\`chromium\` is not installed)`);
  return true;
}

export async function launchChromium(): Promise<Browser> {
  if (executablePath === undefined) throw new Error('PITCHPOLE_REQUIRE_BROWSER=1, but `chromium` is not installed');
  return chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
  });
}

export interface OpenedPage {
  readonly page: Page;
  /** Console errors, warnings and cross-origin requests. */
  readonly complaints: readonly string[];
}

/** Opens a page in a new browser context. */
export async function openPage(
  browser: Browser,
  address: string,
  options: BrowserContextOptions = {},
): Promise<OpenedPage> {
  const context = await browser.newContext(options);
  const page = await context.newPage();
  const complaints: string[] = [];
  const { protocol, host } = new URL(address);
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) complaints.push(message.text());
  });
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('request', (request) => {
    const url = new URL(request.url());
    if (url.protocol !== 'data:' && (url.protocol !== protocol || url.host !== host))
      complaints.push(`requested ${request.url()}`);
  });
  await page.goto(address);
  return { page, complaints };
}

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Returns the WCAG A and AA violations that axe finds. The page must be opened with `bypassCSP`. */
export async function violationsIn(page: Page): Promise<string[]> {
  await page.evaluate(axe);
  // Without `resultTypes`, axe also computes a selector for every element that passes.
  return await page.evaluate(
    "axe.run(document, { runOnly: ['wcag2a', 'wcag2aa'], resultTypes: ['violations'] }).then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0].html))",
  );
}

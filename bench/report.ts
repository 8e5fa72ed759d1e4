/**
 * Measures the time from opening a report until it paints its response to a key press. Also prints the CPU time of the page's
 * main thread, which depends little on machine load.
 *
 * Usage: `npm run bench -- report <page.html>`
 */
import { loadavg } from 'node:os';
import { pathToFileURL } from 'node:url';
import { launchChromium } from '../test/testing/chromium.ts';

const OPENINGS = 5;

const file = process.argv[2];
if (file === undefined) throw new Error('Usage: npm run bench -- report <page.html>');

const browser = await launchChromium();
for (let opening = 0; opening < OPENINGS; opening++) {
  // Each page has its own context, so no compiled scripts are cached.
  const page = await browser.newPage();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Performance.enable');
  const answered = async (key: string): Promise<number> => {
    await page.keyboard.press(key);
    return page.evaluate(
      'new Promise((done) => requestAnimationFrame(() => setTimeout(() => done(Math.round(performance.now())))))',
    );
  };
  await page.goto(pathToFileURL(file).href);
  await page.waitForSelector('main.live', { state: 'attached' });
  const first = await answered('?');
  const { metrics } = await devtools.send('Performance.getMetrics');
  const thread = Math.round(1000 * (metrics.find(({ name }) => name === 'ThreadTime')?.value ?? Number.NaN));
  const second = await answered('j');
  if (!(await page.isVisible('[role=dialog]'))) throw new Error('the page did not respond to `?`');
  console.log(`first key handled after ${first} ms (${thread} ms of CPU), the next within ${second - first} ms`);
  await page.close();
}
await browser.close();
console.log(`load: ${loadavg()[0]?.toFixed(1)}`);

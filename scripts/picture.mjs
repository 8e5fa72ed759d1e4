// Creates docs/report.png, the README's screenshot of a finding. Requires `chromium`.
// Usage: node scripts/picture.mjs <the page of `pitchpole run oscar/races` in test/applications/oscar>
import { spawnSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const [report] = process.argv.slice(2);
if (report === undefined) throw new Error('Give the path of a report with a finding, such as oscar-races-docker.html.');

const browser = await chromium.launch({
  executablePath: chromiumPath(),
  args: ['--no-sandbox', '--disable-background-networking'],
});
try {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 }, colorScheme: 'light' });
  await page.goto(pathToFileURL(report).href);
  const finding = page.locator('main.live .comparison').first();
  const { y } = await finding.boundingBox();
  // The first statements show that both requests read before either wrote.
  const last = await finding.locator('table').last().locator('tbody tr').nth(4).boundingBox();
  const clip = { x: 0, y: y - 12, width: 1200, height: last.y + last.height - y + 14 };
  await page.screenshot({ path: fileURLToPath(new URL('../docs/report.png', import.meta.url)), fullPage: true, clip });
} finally {
  await browser.close();
}

function chromiumPath() {
  const { stdout } = spawnSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' });
  if (stdout.trim() === '')
    throw new Error('`chromium` is not installed. On Debian, run `node scripts/browser-needs.mjs`.');
  return stdout.trim();
}

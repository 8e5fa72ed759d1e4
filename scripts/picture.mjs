// Creates docs/report.png, the README's screenshot of a report. The seed is fixed, so the image changes only with the report's
// design. Requires `chromium`.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

const results = mkdtempSync(join(tmpdir(), 'pitchpole-picture-'));
try {
  const run = [
    'run',
    'consensus/quorum-loss',
    '--seed',
    '0x5eed1a7e',
    '--results',
    join(results, 'run'),
    '--out',
    results,
  ];
  const { status } = spawnSync(process.execPath, ['--import', 'tsx', 'cli/main.ts', ...run], {
    stdio: 'inherit',
  });
  if (status !== 0) throw new Error(`the run exited with code ${status}`);
  const browser = await chromium.launch({ executablePath: chromiumPath(), args: ['--no-sandbox'] });
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 }, colorScheme: 'light' });
  await page.goto(pathToFileURL(join(results, 'run', 'consensus-quorum-loss.html')).href);
  await page.waitForSelector('main.live');
  const key = await page.locator('.what-happened .key').first().boundingBox();
  const height = Math.ceil((key?.y ?? 0) + (key?.height ?? 0) + 2);
  await page.screenshot({ path: 'docs/report.png', fullPage: true, clip: { x: 0, y: 0, width: 1200, height } });
  await browser.close();
} finally {
  rmSync(results, { recursive: true, force: true });
}

function chromiumPath() {
  const { stdout } = spawnSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' });
  if (stdout.trim() === '')
    throw new Error('`chromium` is not installed. On Debian, run `node scripts/browser-needs.mjs`.');
  return stdout.trim();
}

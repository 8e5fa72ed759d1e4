// Creates a screenshot of the docs from a page of a report. Requires `chromium`.
// Usage: node scripts/picture.mjs <name> <page>
import { spawnSync } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

/** Each gives the first and the last element of its picture. */
const pictures = {
  // service/generated, after `npm run bench -- planted read-before-no-op --seeds 1`
  search: (page) => [page.locator('main.live .chart'), page.locator('.rows')],
  // kv/split-brain in examples/raft
  'stale-read': (page) => Array(2).fill(page.locator('main.live .waterfall').first()),
  // oscar/races in bench/published/applications/oscar
  report(page) {
    const finding = page.locator('main.live .comparison', { hasText: 'basket_basket got 2 rows' }).first();
    return [finding, finding.locator('.brief')];
  },
};

const [name, file] = process.argv.slice(2);
if (file === undefined || !Object.hasOwn(pictures, name))
  throw new Error(`Give the name of a picture (${Object.keys(pictures).join(', ')}) and the page of a report.`);

// The page of a search has two columns, and more text, which would make a large file.
const [width, deviceScaleFactor] = name === 'search' ? [1200, 1] : [1000, 1.5];
const browser = await chromium.launch({
  executablePath: chromiumPath(),
  args: ['--no-sandbox', '--disable-background-networking'],
});
try {
  const page = await browser.newPage({
    viewport: { width, height: 900 },
    deviceScaleFactor,
    colorScheme: 'light',
  });
  await page.goto(pathToFileURL(file).href);
  await save(`${name}.png`, ...pictures[name](page));
} finally {
  await browser.close();
}

/** Saves the part of the page from the top of one element to the bottom of another. */
async function save(name, first, last) {
  const [top, bottom] = [await first.boundingBox(), await last.boundingBox()];
  const margin = 4;
  const clip = {
    x: top.x - margin,
    y: top.y - margin,
    width: top.width + 2 * margin,
    height: bottom.y + bottom.height - top.y + 2 * margin,
  };
  const path = fileURLToPath(new URL(`../docs/${name}`, import.meta.url));
  await first.page().screenshot({ path, fullPage: true, clip });
}

function chromiumPath() {
  const { stdout } = spawnSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' });
  if (stdout.trim() === '')
    throw new Error('`chromium` is not installed. On Debian, run `node scripts/browser-needs.mjs`.');
  return stdout.trim();
}

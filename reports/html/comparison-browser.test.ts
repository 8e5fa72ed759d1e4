/** Opens a finding of a race in Chromium. Set `PITCHPOLE_SCREENSHOTS` to a folder to keep a screenshot. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { type Anomaly, invalid } from '../../harness/core/model/verdict.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { lacksChromium, launchChromium, openPage, violationsIn } from '../../test/testing/chromium.ts';
import { asOwnTest, fixtureFinding, fixtureSuite, hostileStrings } from '../fixtures.ts';
import { writePages } from './write.ts';

const anomaly: Anomaly = {
  name: 'lost-update',
  id: 'race/buy.add',
  point: 'buy.add/api/hold/db:UPDATE lines/with/buy.add',
  because:
    'Two `add` requests overlapped and both succeeded, but `lines.quantity` rose by 2. One after the other, it rose by 4.',
  operations: [0, 1],
  comparison: {
    requests: ['add', 'a second add'],
    statements: [
      { request: 0, text: 'db: SELECT quantity FROM lines' },
      { request: 1, text: `db: UPDATE lines SET quantity = 3, note = ${hostileStrings.join('')}` },
      { request: 0, text: 'db: UPDATE lines SET quantity = 3', fault: 'held' },
    ],
    runs: ['this run', 'add, then a second add'],
    rows: [{ subject: 'lines.quantity', cells: ['rose by 2', 'rose by 4'] }],
    remedy: 'Lock the row before you read it.',
  },
};

test.skipIf(lacksChromium('a finding'))(
  'a finding shows both requests side by side, in the order in which they ran',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-comparison-'));
    const browser = await launchChromium();
    onTestFinished(() => browser.close().finally(() => rmSync(folder, { recursive: true })));
    const base = fixtureFinding({ ends: 'violation', operations: 20 });
    const shown = { ...(base.tests[0]?.shown as RunResult), verdicts: [invalid('races', [anomaly], anomaly.because)] };
    const [path = ''] = writePages(fixtureSuite([asOwnTest(base, { shown })]), folder);
    const { page, complaints } = await openPage(browser, pathToFileURL(path).href, { bypassCSP: true });
    await page.waitForSelector('main.live');

    const cells = await page.locator('.comparison td:has(.mono)').all();
    const [read, other, held] = await Promise.all(cells.map((cell) => cell.boundingBox()));
    expect([read?.x === held?.x, Number(other?.x) > Number(held?.x), Number(other?.y) < Number(held?.y)]).toEqual([
      true,
      true,
      true,
    ]);
    expect(await page.innerText('.comparison')).toMatch(/race\/buy\.add.*held:.*rose by 2\s+rose by 4.*Lock the row/s);
    expect([await violationsIn(page), complaints]).toEqual([[], []]);
    const screenshots = process.env.PITCHPOLE_SCREENSHOTS;
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, 'comparison.png') });
  },
);

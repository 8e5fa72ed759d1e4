/** Opens the page of a real failure of each contract, and of a race, on the screen of a small laptop. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defineService, flow } from '../../api/index.ts';
import { flawsOf, setUp } from '../../bench/contracts/detect.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { invalid } from '../../harness/core/model/verdict.ts';
import type { NamedTest } from '../../harness/run/registry.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { fixtureSuite } from '../../reports/fixtures.ts';
import { renderFinding } from '../../reports/html/render.ts';
import { findingSentence, findingSituation } from '../../reports/model.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { findingOfRuns } from '../../targets/catalogue/single-runs.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { targets } from '../../targets/catalogue.ts';
import { contracts } from '../../workloads/contracts/index.ts';
import { tryPoints } from '../applications/serial/try-points.ts';
import { lacksChromium, launchChromium, openPage, violationsIn } from '../testing/chromium.ts';

const viewport = { width: 1366, height: 768 };

const cases: readonly (readonly [contract: string, flaw: string, scenario: string, picture: RegExp])[] = [
  ['batch', 'one-for-all', 'bad-item', /(sink with (\w+): .*submit.*with \d+ keys: \2 .*HTTP 400.*){3}/],
  ['bulkhead', 'shared-pool', 'pool-refills', /hang.*POST \/ \(30 at once\)/],
  ['cache', 'late-fill', 'key-rewritten', /write \w+ (\w+) .*GET.*write.*✕ #\d+ read .*→ \1/],
  ['circuit-breaker', 'opens-on-one-failure', 'brief-failures', /POST \/ HTTP 503.*✕ .*no request to/],
  [
    'consensus',
    'quorum-of-the-reachable',
    'followers-die',
    /killed.*write (\w+) \d+ at n2 ok.*n1: leader.*✕ #\d+ read \1/,
  ],
  ['events', 'no-outbox', 'consumer-killed', /publish \w+ (\w+) .*killed.*✕ .*without \1/],
  ['fan-out', 'calls-it-whole', 'workers-return-errors', /query.*✕ .*complete=true.*HTTP 503/],
  ['index', 'no-write-ahead-log', 'power-loss', /write.*power cut.*✕ #\d+ find/],
  ['lock', 'wall-clock-leases', 'clock-jump', /acquire.*clock.*✕ #\d+ acquire/],
  ['log', 'silent-expiry', 'consumer-behind', /append (\S+) .*✕ #\d+ poll.*without \1/],
  ['partitioning', 'one-place-each', 'many-keys', /500 × owner.*→ s3.*→ s2.*→ s1/],
  ['proxy', 'one-check-decides', 'backend-fails', /health connection closed.*web-1 GET \/health HTTP 200.*✕ #\d+ call/],
  ['quorum', 'hints-forgotten', 'replicas-return', /write \w+ (\d+) .*→ \1.*✕ .*→ null/],
  ['rate-limit', 'fixed-window', 'concurrent-bursts', /(\d+ × request user1.*?admitted.*?){3}/],
  ['replication', 'asynchronous', 'primary-dies', /write \w+ (\d+) .*write.*killed.*✕ .*→ \1/],
  ['retry', 'immediate-retries', 'long-outage', /\d\d × call.*\d{3} × .*HTTP 503/],
  ['sampling', 'modulo', 'skewed-traffic', /emit.*✕ .*with 41 of these 225/],
  ['shadow', 'waits-for-the-shadow', 'shadow-fails', /call.* 5\d\d ms.*v2 POST \/ connection closed/],
  ['snapshot', 'no-checksum', 'bits-flipped', /add up to 400,000.*bit-flip.*✕ .*add up to 399,992/],
  ['stream', 'offset-before-state', 'processor-killed', /^(?!.*(amount=0|without)).*emit.*stopped.*✕ .*sum=420/],
];

/** What the headline must add for the picture to be understood. */
const headlines: Readonly<Record<string, RegExp>> = {
  batch: /^Valid item rejected/,
  cache: /1.61 s after a write .* at least 1.56 s before/,
  events: /6 of 53 events/,
  lock: /not released it and whose lease of 600 ms/,
  proxy: /web-1 failed 3 or more .* 29 such calls/,
  quorum: /At 3 of 5 nodes/,
  'rate-limit': /45, from a token bucket of 20 per 1 s with a burst of 20/,
  sampling: /s1 got 321 events and can keep 400, but kept 41 of 225 errors/,
  shadow: /at most 2.7 ms while the shadow v2 was healthy/,
  stream: /short by 212/,
};

function testNamed(target: Target, name: string): NamedTest {
  const all = target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })));
  return all.find(({ test }) => test.name === name) ?? expect.unreachable();
}

describe.skipIf(lacksChromium('the pages of failures'))('the first screen', { timeout: 120_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-pages-'));
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchChromium();
  }, 60_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true });
  });

  /** Checks the layout, and returns the text of the picture. */
  async function pictureOf(finding: Finding, picture: string): Promise<string> {
    const file = join(folder, `${finding.target}.html`);
    writeFileSync(file, renderFinding(finding, fixtureSuite([finding])));
    const { page, complaints } = await openPage(browser, pathToFileURL(file).href, { viewport, bypassCSP: true });
    await page.waitForSelector('main.live');
    let above = 0;
    for (const part of ['.sentence, .entries', '.situation', '.replay', picture]) {
      const { y, height } = (await page.locator(part).first().boundingBox()) ?? expect.unreachable();
      expect(y, part).toBeGreaterThanOrEqual(above);
      above = y + height;
    }
    expect(above).toBeLessThanOrEqual(viewport.height);
    expect(await page.locator('header p, header .entries').count()).toBe(3);
    expect(await page.getByText('the cause is not known').count()).toBe(finding.pattern.contract ? 1 : 0);
    expect([await violationsIn(page), complaints]).toEqual([[], []]);
    const text = await page.innerText(picture);
    await page.context().close();
    return text.replace(/\s+/g, ' ');
  }

  test.each([...contracts.keys()])('shows what led to a violation of %s', async (contract) => {
    const [, name, scenario, picture] = cases.find(([first]) => first === contract) ?? expect.unreachable();
    const reference = Object.values<Target>(targets).find((one) => one.name === contract) ?? expect.unreachable();
    const { flaw } = flawsOf(reference).find((one) => one.flaw.name === name) ?? expect.unreachable();
    const { target, common } = await setUp(reference, { seed: 1, flaw, isBuggy: true });
    const named = testNamed(target, scenario);
    const fixed = await runOnce({ ...runConfigOf(named, 'sim'), ...common });
    const finding = findingOfRuns({ ...named, runs: { fixed } });
    expect(await pictureOf(finding, '.waterfall')).toMatch(picture);
    if (headlines[contract] !== undefined) expect(findingSentence(finding)).toMatch(headlines[contract]);
  });

  test('shows the calls of a race, and what differs', async () => {
    const target = defineService({
      name: 'tickets',
      programs: { app: { entry: new URL('../compatibility/project/tickets.mjs', import.meta.url), ports: [8080] } },
      stubs: { 'pay.example': { 'POST /charges': () => ({}) }, 'print.example': { 'POST /jobs': () => ({}) } },
      actions: { buy: flow().step('pay', ({ key, post }) => post(`/tickets/${key}`), { idempotent: true }) },
    });
    const run = await tryPoints(target, 'races', 'sim');
    expect(run.anomalies[0]?.because).toContain('Two `pay` requests with the same key overlapped');
    const verdicts = [invalid('races', run.anomalies, 'a race')];
    const fixed = { ...run, valid: 'invalid' as const, verdicts, anomalies: run.ids };
    const finding = findingOfRuns({ ...testNamed(target, 'races'), runs: { fixed } });
    expect(findingSituation(finding, { findings: [] })).toContain('pay was delayed while a second pay ran');
    expect(await pictureOf(finding, '.comparison .brief')).toMatch(/held: .*charges.*got 2 requests got 1 request/);
  });
});

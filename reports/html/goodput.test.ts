import { expect, it } from 'vitest';
import { fault, historyOf, info, ok } from '../../checkers/lib/history.fixture.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import { valid } from '../../harness/core/model/verdict.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';
import type { StabilityMap } from '../../targets/catalogue/stability/model.ts';
import { fixtureFinding, fixtureSuite, withTests } from '../fixtures.ts';
import { renderFinding } from './render.ts';

/** Ten requests per second for 20 s. None succeeds from 5 s until `back`. */
const history = (back: number) =>
  historyOf({
    operations: Array.from({ length: 200 }, (_, place) => {
      const at = 100 * place;
      return at >= 5000 && at < back ? info('call', null, at, at + 50) : ok('call', null, 'ok', at, at + 5);
    }),
    faults: [fault('dependency', ['d1'], 5000, 8000)],
  });

const stability: StabilityMap = {
  trigger: { nemesis: '<img src=x>', options: { latencyMs: 20 } },
  watched: seconds(10),
  rates: [50, 100],
  lengths: [seconds(1), seconds(2)],
  fields: {
    buggy: [
      [{ outcome: 'back', after: milliseconds(400) }, { outcome: 'overloaded' }],
      [{ outcome: 'away' }, { outcome: 'overloaded' }],
    ],
  },
};

function pageOf(change: Partial<Finding['tests'][number]> = {}, checker = 'goodput'): string {
  const finding = fixtureFinding();
  const checked = (run: RunResult | undefined, back: number) => ({
    ...(run as RunResult),
    history: history(back),
    verdicts: [valid(checker, 'checked')],
  });
  const shown = withTests(finding, ({ buggy, shown }) => ({
    buggy: { tried: 3, shown: checked(buggy?.shown, 20_000) },
    shown: checked(shown, 9000),
    ...change,
  }));
  const page = renderFinding(shown, fixtureSuite());
  return page.slice(page.indexOf('<body>'), page.indexOf('<template'));
}

it('shows how long goodput stayed down after the trigger ended', () => {
  const page = pageOf();
  const section = page.slice(page.indexOf('<h3>Goodput</h3>'), page.indexOf('Show as table'));
  const texts = (expression: RegExp): unknown => [...section.matchAll(expression)].map(([, text]) => text);
  expect(texts(/<p>(In the .*?)<\/p>/g)).toEqual([
    'In the buggy run, the trigger ended at 8 s and goodput had not recovered when the load ended, 11.9 s later.',
    'In the fixed run, the trigger ended at 8 s and goodput recovered 900 ms later.',
  ]);
  expect(texts(/>((?:down for|recovered after) .*?)<\/text>/g)).toEqual(['down for 11.9 s', 'recovered after 900 ms']);
});

it('omits goodput if it was not checked', () => {
  expect(pageOf({}, 'linearizable').includes('<h3>Goodput</h3>')).toBe(false);
});

it('shows the stability map as a table that needs no colours, with escaped text', () => {
  const page = pageOf({ stability });
  const text = page
    .slice(page.indexOf('Stability map of'), page.indexOf('</table>', page.indexOf('Stability map of')))
    .replace(/<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ');
  expect(text).toContain('2.0 s ✕ not recovered – overloaded 1.0 s ✓ 0.4 s – overloaded 50 100');
  expect(page.includes('Trigger: &lt;img src=x>, latencyMs 20')).toBe(true);
});

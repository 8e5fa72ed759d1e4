import { expect, it } from 'vitest';
import { fault, historyOf, info, ok } from '../../checkers/lib/history.fixture.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import type { Finding, RunResult } from '../../harness/core/model/finding.ts';
import type { StabilityMap } from '../../harness/core/model/stability.ts';
import { valid } from '../../harness/core/model/verdict.ts';
import { fixtureFinding, fixtureSuite } from '../fixtures.ts';
import { renderFinding } from './render.ts';

/** Ten calls a second for twenty seconds, none answered from the fifth on until `back`. */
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
    flawed: [
      [{ outcome: 'back', after: milliseconds(400) }, { outcome: 'overloaded' }],
      [{ outcome: 'away' }, { outcome: 'overloaded' }],
    ],
  },
};

function pageOf(change: Partial<Finding['flaws'][number]> = {}, checker = 'goodput'): string {
  const finding = fixtureFinding();
  const judged = (run: RunResult | undefined, back: number) => ({
    ...(run as RunResult),
    history: history(back),
    verdicts: [valid(checker, 'judged')],
  });
  const flaws = finding.flaws.map((flaw) => ({
    ...flaw,
    flawed: judged(flaw.flawed, 20_000),
    fixed: judged(flaw.fixed, 9000),
    ...change,
  }));
  const page = renderFinding({ ...finding, flaws }, fixtureSuite());
  return page.slice(page.indexOf('<body>'), page.indexOf('<template'));
}

it('says and draws how long goodput was down after the trigger was gone', () => {
  const page = pageOf();
  const section = page.slice(page.indexOf('<h3>Goodput</h3>'), page.indexOf('Show as table'));
  const texts = (expression: RegExp): unknown => [...section.matchAll(expression)].map(([, text]) => text);
  expect(texts(/<p>(The .*?)<\/p>/g)).toEqual([
    'The buggy run: the trigger was gone after 8 s, and goodput was still down when the load ended, 11.9 s later.',
    'The fixed run: the trigger was gone after 8 s, and goodput was back 900 ms later.',
  ]);
  expect(texts(/>((?:down for|back after) .*?)<\/text>/g)).toEqual(['down for 11.9 s', 'back after 900 ms']);
});

it('leaves goodput out where no checker looked at it', () => {
  expect(pageOf({}, 'linearizable').includes('<h3>Goodput</h3>')).toBe(false);
});

it('shows a stability map as a table that reads without colours, and keeps its words as text', () => {
  const page = pageOf({ stability });
  const text = page
    .slice(page.indexOf('Stability map of'), page.indexOf('</table>', page.indexOf('Stability map of')))
    .replace(/<[^>]+>/g, ' ')
    .replace(/\s+/g, ' ');
  expect(text).toContain('2.0 s ✕ stays away – overloaded 1.0 s ✓ 0.4 s – overloaded 50 100');
  expect(page.includes('Trigger: &lt;img src=x>, latencyMs 20')).toBe(true);
});

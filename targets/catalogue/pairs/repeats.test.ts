import { expect, it } from 'vitest';
import type { Scenario } from '#harness/core/model/target';
import type { Checker } from '#harness/core/model/verdict';
import type { Flaw } from '../flaws.ts';
import { notebook, patterns } from '../notebook.fixture.ts';
import { createPlanner } from './repeats.ts';

const [{ flaws }] = patterns as unknown as [{ flaws: [Flaw] }];
const flawLike = (name: string, change: Partial<Scenario> = {}): Flaw => ({
  ...flaws[0],
  name,
  scenario: { ...flaws[0].scenario, checkers: [], ...change },
});
const pattern = (id: string, ...list: Flaw[]) => ({ ...patterns[0], id, flaws: list }) as (typeof patterns)[number];
const planned = (plan: ReturnType<ReturnType<typeof createPlanner>>) =>
  plan.tests.map(({ test, variants }) => `${test.name} ${variants}`);

it('under custom faults, flaws that differ only in their faults share one test of the fixed variant', () => {
  const one = flawLike('one');
  const two = flawLike('two', { faults: [{ nemesis: 'pause', lasts: 1 }] });
  const faster = flawLike('faster', { rate: 3 });
  const checker: Checker = {
    name: 'own',
    check: () => ({ checker: 'own', valid: 'valid', summary: '', anomalies: [] }),
  };
  const stricter = flawLike('stricter', { checkers: [checker] });
  const all = pattern('a/b', one, two, faster, stricter);

  expect(planned(createPlanner('sim', {}, 'both')(notebook, all))).toEqual([
    'one both',
    'two both',
    'faster both',
    'stricter both',
  ]);
  const plan = createPlanner('sim', { nemesis: 'kill' }, 'both');
  expect(planned(plan(notebook, all))).toEqual(['one both', 'two buggy', 'faster both', 'stricter both']);
  const fixed = createPlanner('sim', { nemesis: 'kill' }, 'fixed');
  expect(planned(fixed(notebook, all))).toEqual(['one fixed', 'faster fixed', 'stricter fixed']);
  expect(fixed(notebook, pattern('a/c', two))).toEqual({ tests: [], instead: 'a/b, one' });
});

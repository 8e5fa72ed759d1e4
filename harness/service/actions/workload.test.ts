// A model of a shop runs in virtual time, with slow and lost responses. Its bugs are the oracle for the invariants.

import { describe, expect, test } from 'vitest';
import { notebook } from '#targets/catalogue/notebook.fixture';
import { sampled } from '#test/testing/sample';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Connection } from '../../core/model/target.ts';
import type { Completion, Invocation, Json } from '../../core/model/types.ts';
import { quiet, run } from '../../run/run.fixture.ts';
import { atMostOnce, exactlyOnce } from '../invariants/effects.ts';
import { always, eventually, type Invariant, sometimes } from '../invariants/invariant.ts';
import { conserved, withinBounds } from '../invariants/quantities.ts';
import { action, resolveActions } from './action.ts';
import { workloadOf } from './workload.ts';

type Bug = 'double-charge' | 'lost-job' | 'oversell' | 'leak' | 'ships-rejected' | 'slow' | 'closed' | 'unreadable';

const unused = async (): Promise<never> => Promise.reject(new Error('the model answers instead'));
const actions = resolveActions({
  order: action({ weight: 4, idempotent: true, input: ({ index }) => ({ sku: `sku${index >> 3}` }), run: unused }),
  deposit: action({ input: ({ random }) => ({ amount: random.int(-5, 9) }), run: unused }),
});
const invariants = [
  atMostOnce('charged', { action: 'order', read: unused }),
  exactlyOnce('shipped', { action: 'order', read: unused, within: '5s' }),
  conserved('money', { read: unused, change: { deposit: ({ input }) => input.amount } }),
  withinBounds('stock', { read: unused, min: 0 }),
];

function shop(bug?: Bug) {
  const state = { charged: [] as string[], shipped: [] as string[], money: 100, stock: {} as Record<string, number> };
  let backlog = 0;
  const apply = ({ action, key = '', input }: Invocation, { after, random, now }: Connection): Completion => {
    const { sku, amount } = (input ?? {}) as { sku: string; amount: number };
    if (action === 'deposit') state.money += bug === 'leak' && key === 'deposit-9' ? amount - 100 : amount;
    if (action === 'deposit') return { type: 'ok', output: null };
    if (action !== 'order') {
      if (bug === 'unreadable' && now() > seconds(2)) return { type: 'fail', error: 'HTTP 500' };
      return { type: 'ok', output: structuredClone(state[action as keyof typeof state] ?? state.money) as Json };
    }
    if (state.charged.includes(key) && bug !== 'double-charge') return { type: 'ok', output: null };
    const units = state.stock[sku] ?? 5;
    if (bug === 'closed' || units <= (bug === 'oversell' ? -1 : 0)) {
      if (bug === 'ships-rejected' && !state.shipped.includes(key)) state.shipped.push(key);
      return { type: 'fail', error: 'precondition' };
    }
    state.stock[sku] = units - 1;
    const isRepeat = state.charged.includes(key);
    state.charged.push(key);
    const delay = bug === 'slow' ? milliseconds(200) * ++backlog : random.int(0, seconds(3));
    if (!isRepeat && (bug !== 'lost-job' || key !== 'order-17')) after(delay, () => state.shipped.push(key));
    return { type: 'ok', output: null };
  };
  return (connection: Connection) => ({
    close() {},
    invoke(invocation: Invocation, done: (completion: Completion) => void) {
      const { after, random } = connection;
      const lag = () => random.int(0, milliseconds(15));
      // The response is lost, and the request may still arrive much later, or never.
      if (invocation.key !== undefined && random.chance(0.15)) {
        if (random.chance(0.6)) after(random.int(0, seconds(1)), () => apply(invocation, connection));
        return after(lag(), () => done({ type: 'info', error: 'timeout' }));
      }
      after(lag(), () => {
        const completion = apply(invocation, connection);
        after(lag(), () => done(completion));
      });
    },
  });
}

async function check(bug?: Bug, seed = 1, only: readonly Invariant[] = invariants, change = {}) {
  const workload = workloadOf('shop', { actions, invariants: only });
  return run({
    seed,
    target: { ...notebook, clients: { shop: shop(bug) } },
    scenario: { ...quiet, workload: 'shop', rate: 60, concurrency: 6, duration: seconds(2), checkers: [] },
    registries: { workloads: { shop: workload }, nemeses: {} },
    ...change,
  });
}

const summaries = ({ verdicts }: Awaited<ReturnType<typeof check>>, validity: string): string =>
  verdicts.flatMap(({ valid, summary }) => (valid === validity ? [summary] : [])).join('\n');

describe('ready-made invariants', () => {
  test('a sound shop passes, although many outcomes are unknown and requests arrive late', async () => {
    for (let seed = 0; seed < sampled(25); seed++) {
      const result = await check(undefined, seed);
      expect(summaries(result, 'invalid') + summaries(result, 'unknown'), `seed ${seed}`).toBe('');
      expect(result.history.operations.filter(({ completion }) => completion.type === 'info')).not.toEqual([]);
    }
  });

  test.each([
    ['double-charge', 'duplicate-effect', /order-\d+ is in `charged` 2 times/],
    ['lost-job', 'lost-effect', /order-17 was accepted at .* and was still not in `shipped`.*limit: 5 s/],
    ['oversell', 'out-of-bounds', /`stock` of sku\d+ was -1 \(minimum: 0\)/],
    ['leak', 'not-conserved', /`money` was -?\d+ \(expected: \d+/],
    ['ships-rejected', 'rejected-but-applied', /order-\d+ was rejected/],
  ] as const)('%s is reported as %s', async (bug, anomaly, text) => {
    const result = await check(bug);
    expect(result.anomalies).toContain(anomaly);
    expect(summaries(result, 'invalid')).toMatch(text);
  });

  test('a violation names the requests and the read that prove it', async () => {
    const { verdicts, history } = await check('lost-job');
    const [anomaly] = verdicts.flatMap(({ anomalies }) => anomalies);
    const proof = anomaly?.operations.map((index) => history.operations[index]);
    expect(new Set(proof?.map((operation) => operation?.key ?? operation?.action))).toEqual(
      new Set(['order-17', 'shipped']),
    );
  });

  test.each([
    ['slow', /still catching up on `shipped`/],
    ['closed', /none of \d+ `order` requests was accepted/],
    ['unreadable', /`money` could not be read after the faults \(HTTP 500\)/],
  ] as const)('a %s shop is inconclusive', async (bug, text) => {
    const result = await check(bug);
    expect(result.valid).toBe('unknown');
    expect(summaries(result, 'unknown')).toMatch(text);
  });

  test('a read whose entries match no request is inconclusive, not a pass or a loss', async () => {
    const options = { action: 'order', read: unused, id: ({ key }: { key: string }) => `other-${key}` };
    const result = await check(undefined, 1, [
      atMostOnce('charged', options),
      exactlyOnce('shipped', { ...options, within: '1s' }),
    ]);
    expect(result.verdicts.filter(({ valid }) => valid === 'unknown').map(({ checker }) => checker)).toEqual([
      'charged',
      'shipped',
    ]);
  });
});

describe('custom invariants', () => {
  const read = unused as () => Promise<string[]>;
  const verdictOf = async (invariant: Invariant, bug?: Bug) => (await check(bug, 1, [invariant])).verdicts[0];

  test('`always` sees an operation that overlaps its read as unknown', async () => {
    const accounted = always('charged', {
      read,
      check: (charged, history) =>
        history
          .requests('order')
          .filter(({ key, outcome }) => outcome !== 'unknown' && charged.includes(key) !== (outcome === 'accepted'))
          .map(({ key }) => ({ key, because: `${key} is unaccounted for` })),
    });
    expect(await verdictOf(accounted)).toMatchObject({ valid: 'valid' });
  });

  test('`always` fails on a state that has passed by the end, and reports it once', async () => {
    const verdict = await verdictOf(
      always('charged', { read, check: ({ length }) => length < 5 || length > 40 || 'few' }),
    );
    expect(verdict?.anomalies).toMatchObject([{ because: 'Invariant `charged` violated: few.' }]);
  });

  test('`eventually` polls until it holds, and fails at its deadline', async () => {
    const shipped = eventually('shipped', { read, check: (keys) => keys.includes('order-17'), within: '90s' });
    expect(await verdictOf(shipped)).toMatchObject({ valid: 'valid' });
    const { verdicts, doubts } = await check('lost-job', 1, [shipped]);
    expect([verdicts[0]?.valid, doubts]).toEqual(['invalid', []]);
  });

  test('`eventually` is inconclusive if the value is still moving at the deadline', async () => {
    const shipped = eventually('shipped', { read, check: ({ length }) => length > 40, within: '2s' });
    expect(await verdictOf(shipped, 'slow')).toMatchObject({ valid: 'unknown' });
  });

  test('`sometimes` makes the run inconclusive if it never happens', async () => {
    const soldOut = sometimes('sold out', {
      check: (_, history) => history.requests('order').some(({ outcome }) => outcome === 'rejected'),
    });
    expect(await verdictOf(soldOut)).toMatchObject({ valid: 'valid' });
    expect(await verdictOf(sometimes('never', { check: () => false }))).toMatchObject({ valid: 'unknown' });
  });

  test('a check that forgets to return is no pass', async () => {
    const verdict = await verdictOf(always('charged', { read, check: () => undefined as never }));
    expect(verdict).toMatchObject({ valid: 'unknown', summary: expect.stringContaining('returned undefined') });
  });
});

test('sabotage that drops an accepted request is detected', async () => {
  const result = await check(undefined, 1, invariants, {
    variant: 'buggy',
    test: { sabotage: 'lost-write', expectation: { anomalies: [] } },
  });
  expect(result.anomalies).toContain('lost-effect');
});

test('only idempotent requests are repeated: concurrently, after an unknown outcome, and later', async () => {
  const { operations } = (await check()).history;
  const pairs = operations.flatMap((second) => {
    const first = operations.find(({ key }) => key !== undefined && key === second.key);
    return first === undefined || first === second ? [] : [{ first, second }];
  });
  const kindOf = ({ first, second }: (typeof pairs)[number]) =>
    second.calledAt < (first.returnedAt ?? 0) ? 'concurrent' : first.completion.type === 'info' ? 'retry' : 'later';
  expect(new Set(pairs.map(kindOf))).toEqual(new Set(['concurrent', 'retry', 'later']));
  for (const { first, second } of pairs) expect([second.action, second.input]).toEqual(['order', first.input]);
});

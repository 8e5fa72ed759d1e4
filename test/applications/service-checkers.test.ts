/** The public checkers on what an HTTP service gives: no notes, no metrics, and statuses as errors. */
import { describe, expect, test } from 'vitest';
import { type Checker, checkers, type Json } from '../../api/index.ts';
import { fail, follows, historyOf, leads, names, ok } from '../../checkers/lib/history.fixture.ts';

type Parts = Parameters<typeof historyOf>[0];
const check = (checker: Checker, parts: Parts) =>
  checker.check(historyOf({ ...parts, header: { world: 'docker', checkers: [] } }));
const ticks = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe('leaders', () => {
  /** One character per sample: `L` leads without a term, `f` follows, and a space does not answer. */
  const sampled = (...rows: string[]): Parts => ({
    observations: rows.flatMap((row, index) =>
      [...row].flatMap((mark, tick) => {
        const sample = follows(`n${index + 1}`, tick * 250);
        return mark === ' ' ? [] : [mark === 'L' ? { ...sample, leads: { term: 0, termless: true } } : sample];
      }),
    ),
  });
  const limited = checkers['split-brain']({ stepDownWithinMs: '400ms' });

  test('without terms, only unbroken runs of samples overlap', () => {
    expect(check(limited, sampled('LLffffLL', 'ffLLLLff')).valid).toBe('valid');
    expect(check(limited, sampled('LL    LL', 'ffLLLLff')).valid).toBe('valid');
    expect(names(check(limited, sampled('LLLLLLLL', 'ffLLLLff')))).toEqual(['two-primaries']);
    expect(check(checkers['split-brain'](), sampled('LLLLLLLL', 'ffLLLLff')).abstained).toBe(true);
  });

  test('changes of leader count as elections, but a repeated claim does not', () => {
    const storm = (elections: number, parts: Parts) => check(checkers['election-storm']({ elections }), parts).valid;
    const observations = ticks(12).map((term) => leads(`n${1 + (term % 3)}`, term, term * 300));
    expect([storm(10, { observations }), storm(50, { observations })]).toEqual(['invalid', 'unknown']);
    expect(storm(1, sampled('LLffffLL', 'ffLLLLff'))).toBe('invalid');
    expect(storm(0, sampled('LL    LL', 'ffffffff'))).toBe('valid');
  });
});

describe('two grants of a lock, 100 ms apart', () => {
  test.each<[string, Json, Json[], object, string]>([
    ['within the requested lease', 600, [{ token: 1 }, { token: 2 }], {}, 'Double grant'],
    ['after the requested lease', 50, [{ token: 1 }, { token: 2 }], {}, 'one holder at a time'],
    ['with no known lease', null, [{ token: 1 }, { token: 2 }], {}, '`ttlMs`'],
    ['that arrive after their leases', 1, [{ token: 1 }, { token: 2 }], {}, '`waitedMs`'],
    ['that lack their tokens', 600, [true, true], {}, '`token`'],
    ['that has neither tokens nor leases', null, [true, true], { tokens: false, ttlMs: Infinity }, 'never released'],
  ])('%s', (_, input, outputs, options, expected) => {
    const operations = outputs.map((output, process) =>
      ok('acquire', input, output, process * 100, process * 100 + 5, { process }),
    );
    expect(check(checkers['mutual-exclusion'](options), { operations }).summary).toContain(expected);
  });

  test('are legal if they go to the same client', () => {
    const operations = [ok('acquire', 600, { token: 1 }, 0, 5), ok('acquire', 600, { token: 1 }, 100, 105)];
    expect(check(checkers['mutual-exclusion'](), { operations }).valid).toBe('valid');
  });
});

test.each<[string, Checker]>([
  ['`tries` as a number', checkers.amplification({ calls: 'calls', attempts: 'tries' })],
  ['`to`', checkers.isolation({ withinMs: 100 })],
  ['`Target.invariants`', checkers.invariants()],
  ['messages between nodes', checkers.traffic({ most: 1 })],
  ['followers refuse', checkers.goodput()],
  ['`actions`', checkers.recovery({ actions: ['wirte'] })],
  ['`timeoutMs`', checkers.deadline({ withinMs: '5s' })],
  ['`uncertainMs`', checkers.admission({ rate: 1, burst: 1 })],
  ['balances', checkers.conservation({ total: 100 })],
  ['no value reached', checkers.spread({ max: 1 })],
  ['`tier`', checkers['cache/hit-rate']()],
  ['`effects`', checkers['retry/effects']()],
  ['the note `backend`', checkers['proxy/flapping']()],
  ['`serviceMs`', checkers['proxy/capacity']({ backends: 2 })],
  ['`fullest`', checkers['bulkhead/pool-size']()],
])('a checker is inconclusive and says what it lacks: %s', (lack, checker) => {
  const operations = [
    ok('call', null, 'done', 0, 200),
    fail('call', null, 0, 1, { node: 'n2' }, 'HTTP 421'),
    fail('read', null, 0, 1000, {}, 'no answer within 1000 ms'),
  ];
  const observations = [{ ...leads('n1', 1, 0), state: { calls: 50 } }, follows('n2', 0)];
  expect(check(checker, { operations, observations })).toMatchObject({
    valid: 'unknown',
    summary: expect.stringContaining(lack),
  });
});

test('a limit on latency needs a success, and fairness needs requests that wait', () => {
  const refused = ticks(3).map((tick) => fail('acquire', 9, tick, tick + 1));
  expect(check(checkers.slo({ baseline: { p99Ms: 5 } }), { operations: refused }).valid).toBe('unknown');
  const operations = [...refused, ok('acquire', 9, true, 0, 1), ok('acquire', 9, true, 20, 21)];
  expect(check(checkers.overtaking(), { operations }).valid).toBe('unknown');
});

test('a missing option is refused by name', () => {
  expect(() => checkers.deadline({} as never)).toThrow('`withinMs`');
});

test('HTTP 429 is a rejection by a rate limiter', () => {
  const operations = [fail('request', null, 0, 1, {}, 'HTTP 429 slow down')];
  expect(names(check(checkers.admission({ rate: 10, burst: 10 }), { operations }))).toEqual(['false-limiting']);
});

test('the numbers of `inspect` serve as gauges and counters', () => {
  const observations = [90, 10].map((tries, index) => ({
    ...follows(`n${index + 1}`, 0),
    state: { tries, calls: 10 },
  }));
  expect(check(checkers.balance({ gauge: 'tries', atMost: 1.5 }), { observations }).valid).toBe('invalid');
  expect(check(checkers.amplification({ calls: 'calls', attempts: 'tries' }), { observations }).valid).toBe('invalid');
});

test.each<[string, Checker, Json]>([
  ['data-loss', checkers['data-loss'](), [1]],
  ['convergence', checkers.convergence(), [1]],
  ['counter-sums', checkers['counter-sums'](), 1],
])('%s takes a 404 as empty, and expects no read from a node without clients', (_, checker, value) => {
  const verdictOf = (during: Json, final: Json) => {
    const start = [ok('read', null, null, 0, 1), ok('add', 1, null, 2, 3), ok('read', null, during, 4, 5)];
    return check(checker, { operations: [...start, ok('read', null, final, 6, 7, { phase: 'final' })] }).valid;
  };
  expect([verdictOf(value, value), verdictOf(value, null), verdictOf(null, null)]).toEqual([
    'valid',
    'invalid',
    'unknown',
  ]);
});

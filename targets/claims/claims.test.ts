import { describe, expect, test, vi } from 'vitest';
import { errorsOf, tallyText } from '../../reports/claims.ts';
import { renderClaims } from '../../reports/html/render.ts';
import type { Finding } from '../catalogue/results.ts';
import { atMost, compared, grows, shrinks, swept } from './comparisons.ts';
import { chapterRows, evaluate, evidenceOf, limitToBasis } from './evaluate.ts';
import { both, counterexample, type Evidence, illustrated, inconclusive, type Session } from './evidence.ts';
import type { Gauge } from './gauges.ts';
import type { ClaimVerdict, EvaluatedClaim } from './model.ts';
import { checked, cures, keeps, onContainers, shows } from './patterns.ts';
import { type Row, readRows } from './rows.ts';
import { changed, flawed, loaded } from './setups.ts';

const rows = readRows();
const rowOf = (id: string) => rows.find((row) => row.id === id) as Row;
const newSession = (containerRuns: readonly Finding[] = []): Session => ({
  containerRuns,
  configurations: [],
  results: new Map(),
});
const statusOf = async (evidence: Evidence, containerRuns?: readonly Finding[]) =>
  (await evidence(newSession(containerRuns))).status;

const setup = loaded('log', { workload: 'kafka', duration: 100_000_000 });
const seed: Gauge = { what: 'seed', of: ({ header }) => header.seed };

describe('claims.tsv', () => {
  test('every claim has an experiment or a reason', () => {
    expect(rows).toHaveLength(1340);
    expect(rows.filter(({ isRequired }) => isRequired)).toHaveLength(527);
    expect(rows.filter((row) => evidenceOf(row) === undefined).map(({ id }) => id)).toEqual([]);
  });

  test('a required claim gets no default reason', () => {
    expect(evidenceOf({ ...(rows[0] as Row), id: 'log/new', reach: 'yes', isRequired: true })).toBeUndefined();
  });

  test('chapters name only existing claims, each once', () => {
    const unused = new Set(rows.map(({ id }) => id));
    expect(chapterRows.map(([id]) => id).filter((id) => !unused.delete(id))).toEqual([]);
  });

  test.each([
    'selection/matrix-reads-first',
    'selection/usecase-writes-avoid',
    'selection/tree-monitor-hit-rate',
    'proxy/metric-cpu',
    'tables/recovery-consensus-automation',
    'tables/recovery-replication-data-loss',
  ])('the ranking, advice or rating %s is out of reach', async (id) => {
    expect(await statusOf(evidenceOf(rowOf(id)) as Evidence)).toBe('out-of-reach');
  });
});

describe('a verdict', () => {
  const holds = compared(seed, { setup }, atMost(3));
  const fails = compared(seed, { setup }, atMost(0));

  test.each([
    ['confirmed', 'all seeds are within the limit', holds],
    ['refuted', 'no seed is within the limit', fails],
    ['undecided', 'the seeds disagree', compared(seed, { setup }, atMost(2))],
    ['undecided', 'the value is missing', compared({ ...seed, of: () => Number.NaN }, { setup }, atMost(3))],
    ['undecided', 'a symptom does not occur', compared(seed, { setup, same: setup }, grows())],
    ['refuted', 'a remedy has no effect', compared(seed, { setup, same: setup }, shrinks())],
    ['confirmed', 'a failure occurs only with its flaw', shows('lock latest-first')],
    ['refuted', 'a failure survives its remedy', cures('lock latest-first', 'with no change', {})],
    ['undecided', 'the run does not use the checker', keeps('lock latest-first', 'linearizable')],
    ['undecided', 'our implementation fails', checked('valid', 'overtaking', '', flawed('lock latest-first'))],
    ['undecided', 'a counterexample does not occur', counterexample(fails)],
    ['illustrated', 'the result holds by construction', illustrated(holds, 'We built it so.')],
    ['undecided', 'an illustration does not hold', illustrated(fails, 'We built it so.')],
    ['confirmed', 'two cases both hold', both(holds, holds)],
    ['undecided', 'two cases disagree', both(fails, holds)],
    ['undecided', 'a refutation would be unfair', inconclusive(fails, 'It cannot pass.')],
  ])('is %s if %s', async (status, _, evidence) => {
    expect(await statusOf(evidence)).toBe(status);
  });

  test('about real time needs containers, and a slow machine refutes nothing', async () => {
    const { pattern, test: tested } = flawed('consensus stale-read');
    const id = 'consensus/decision-latency';
    const verdictWith = async (...statuses: readonly string[]) => {
      const claims = statuses.map((status) => ({ id, status }));
      const findings = [{ pattern, tests: [{ test: tested, claims }] }] as unknown as Finding[];
      return (await evaluate([rowOf(id)], findings).next()).value as EvaluatedClaim;
    };
    expect(await statusOf(onContainers('consensus stale-read', id))).toBe('not-tried');
    expect(await verdictWith('confirmed')).toMatchObject({ status: 'confirmed', basis: 'containers' });
    expect(await verdictWith('refuted')).toMatchObject({ status: 'undecided' });
  });

  test('of a shared experiment is measured once per session', async () => {
    const of = vi.fn(() => 1);
    const evidence = compared({ what: 'one', of }, { setup }, atMost(1));
    const session = newSession();
    const [plain, wrapped] = [await evidence(session), await illustrated(evidence, '')(session)];
    expect(of).toHaveBeenCalledTimes(3);
    expect(wrapped.experiment).toBe(plain.experiment);
  });
});

describe('a sweep', () => {
  const product: Gauge = { what: 'a × b', of: ({ header }) => Number(header.load?.duration) / 1e7 };
  const sweep = (limit: number) =>
    swept(
      product,
      'alone',
      { a: [1, 2], b: [3, 5] },
      ({ a, b }) => [changed(setup, { duration: a * b * 1e7 })],
      atMost(limit),
    )(newSession());

  test('confirms a figure that holds at every combination of settings', async () => {
    expect(await sweep(10)).toMatchObject({ status: 'confirmed', basis: 'sweep' });
  });

  test('otherwise leaves it undecided and shows every value', async () => {
    const { status, because } = await sweep(9);
    expect(status).toBe('undecided');
    expect(because).toContain('3 at a=1, b=3; 5 at a=1, b=5; 6 at a=2, b=3; 10 at a=2, b=5');
    expect((await sweep(0)).status).toBe('undecided');
  });
});

describe.each(['confirmed', 'refuted'] as const)('a %s result', (status) => {
  const limited = (id: string) =>
    (['simulation', 'sweep', 'containers'] as const).map(
      (basis) => limitToBasis(rowOf(id), { status, because: '', basis }).status,
    );

  test.each([
    'tables/recovery-consensus-time',
    'tables/recovery-partitioning-time',
    'tables/impact-stream-latency',
    'tables/impact-partitioning-latency',
    'tables/performance-cache-throughput',
  ])('stands for the real duration or rate %s only on containers', (id) => {
    expect(limited(id)).toEqual(['undecided', 'undecided', status]);
  });

  test.each(['partitioning/throughput-linear', 'tables/impact-cache-throughput', 'tables/impact-cache-latency'])(
    'stands for the figure %s only after a sweep or on containers',
    (id) => expect(limited(id)).toEqual(['undecided', status, status]),
  );

  test('stands for a qualitative claim on any basis', () => {
    expect(limited('lock/failure-deadlock')).toEqual([status, status, status]);
  });
});

describe('the report', () => {
  const result = (index: number, verdict: ClaimVerdict): EvaluatedClaim => ({ ...(rows[index] as Row), ...verdict });
  const claims = [
    result(0, { status: 'confirmed', because: '<img src=x>', experiment: 'a' }),
    result(1, { status: 'refuted', because: '', experiment: 'b', finding: 'Off by one.' }),
    result(2, { status: 'refuted', because: '', experiment: 'b', finding: 'Off by one.' }),
    result(3, { status: 'not-tried', because: '' }),
  ];

  test('counts experiments beside claims', () => {
    expect(tallyText(claims)).toBe('4 claims: 1 confirmed (1 experiment), 2 refuted (1 experiment), 1 not tried');
  });

  test('lists each error once, before the verdict table', () => {
    expect(errorsOf(claims)).toEqual([['Off by one.', claims.slice(1, 3)]]);
    expect(renderClaims(claims, '1')).toMatch(/Off by one\..*<table/s);
  });

  test('escapes text and says that the claims are model-labelled', () => {
    const page = renderClaims(claims, '1');
    expect(page).toContain('&lt;img src=x>');
    expect(page).toContain('model-labelled');
  });
});

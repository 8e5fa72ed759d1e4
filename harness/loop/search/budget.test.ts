import { expect, test } from 'vitest';
import { historyOf } from '#checkers/lib/history.fixture';
import type { RunResult } from '#targets/catalogue/results';
import { seconds } from '../../core/model/define.ts';
import type { SearchedTrials, Shard } from '../../core/model/finding.ts';
import { invalid, valid as validVerdict } from '../../core/model/verdict.ts';
import { noTrials, type TrialTotals } from '../../core/search/trials.ts';
import { decide } from '../../core/test/decide.ts';
import { defined } from '../../core/util/defined.ts';
import type { Job } from '../job.ts';
import { runLoop } from '../loop.ts';
import { SearchBudget, type SearchPlayer } from './budget.ts';
import { concernsOfTrials, describePassOfSearch, mergeSearches } from './results.ts';

type Draft = Partial<TrialTotals> & {
  readonly anomalies?: readonly string[];
  readonly signature?: string;
  readonly moves?: string;
  readonly failover?: number;
};

const job = {
  test: { expectation: 'pass', scenario: { steps: { hasEpisodes: true, nemeses: ['kill'] } } },
  baseSeed: 10,
  known: [{ anomaly: 'split-brain' }],
  signal: new AbortController().signal,
  errors: [],
  searching() {},
  announce() {},
} as unknown as Job;

/** Searches until the drafts are used up. */
async function searchOf(
  drafts: readonly Draft[],
  keepGoing = false,
  shard: Shard = { index: 1, of: 1 },
  checkpoint?: Job['checkpoint'],
) {
  const stored = new Set<number>();
  const left = [...drafts];
  const player: SearchPlayer = {
    width: 1,
    shortestTrial: 0,
    async play({ seed }) {
      const draft = left.shift();
      if (draft === undefined) return undefined;
      const { anomalies = [], signature, moves = '', failover, ...totals } = draft;
      const verdicts = anomalies.map((name) =>
        invalid('rule', [{ name, because: name, operations: [], ...defined({ signature }) }], name),
      );
      const valid = anomalies.length > 0 ? 'invalid' : totals.inconclusive ? 'unknown' : 'valid';
      const run: RunResult = {
        seed,
        valid,
        verdicts:
          failover === undefined
            ? verdicts
            : [validVerdict('failoverWithin', '', { measured: failover, unit: 'time' })],
        ...(failover !== undefined && { history: historyOf({}) }),
        anomalies,
        variant: {},
        operations: 60,
        faults: 1,
        doubts: [],
        milliseconds: 1,
        file: `${seed}.jsonl`,
      };
      stored.add(seed);
      return {
        run,
        moves,
        totals: {
          ...noTrials,
          trials: 1,
          failed: Number(valid === 'invalid'),
          successes: 60,
          nemeses: ['kill'],
          ...totals,
        },
      };
    },
    store: ({ run }) => run,
    record: async (run) => run,
    discard: ({ seed }) => stored.delete(seed),
  };
  const own: Job = { ...job, flags: { keepGoing }, shard, ...defined({ checkpoint }) };
  const runs = await runLoop(own, new SearchBudget(own, { kind: 'timed', time: seconds(3600) }, player), player);
  const search = runs.search as SearchedTrials;
  return { search, stored: [...stored], ...conclude(search, runs.shown) };
}

function conclude(search: SearchedTrials, shown?: RunResult) {
  const { outcome, cause } = decide(concernsOfTrials(job.test, search, shown, { interrupted: false }));
  return { outcome, because: cause?.because ?? describePassOfSearch(search) };
}

const listOf = (search: SearchedTrials | undefined) =>
  search?.failures.map(({ anomaly, trials, run }) => [anomaly, trials, run.seed]);
const stale = { anomalies: ['stale-read'] };
const failing = [{}, { anomalies: ['split-brain'] }, stale, { anomalies: ['stale-read', 'lost-write'] }, stale];

test('a search goes on after a known failure, and ends at a new one', async () => {
  const { search, outcome } = await searchOf(failing);
  expect([outcome, search.trials]).toEqual(['FAIL', 3]);
  expect(listOf(search)).toEqual([
    ['stale-read', 1, 12],
    ['split-brain', 1, 11],
  ]);
});

test('with `keepGoing`, each distinct failure is counted, and stored once', async () => {
  const { search, stored } = await searchOf(failing, true);
  expect(listOf(search)).toEqual([
    ['stale-read', 2, 12],
    ['lost-write', 1, 13],
    ['split-brain', 1, 11],
  ]);
  expect(stored).toEqual([11, 12, 13]);
});

test('each new failure is handed over while the search goes on', async () => {
  const seen: unknown[] = [];
  await searchOf(failing, true, undefined, ({ search }) => seen.push([search?.trials, search?.failures.length]));
  expect(seen).toEqual([
    [3, 2],
    [4, 3],
  ]);
});

test('shards take different seeds, and add up', async () => {
  const shards = await Promise.all([1, 2].map((index) => searchOf([{}, stale], false, { index, of: 2 })));
  expect(shards.map(({ stored }) => stored)).toEqual([[12], [13]]);
  const searches = shards.map(({ search }) => search);
  expect(mergeSearches(searches, [])).toMatchObject({ trials: 4, failed: 2, failures: [{ trials: 2 }] });
  expect(mergeSearches(searches, [])?.growth?.map((samples) => samples.at(-1)?.trials)).toEqual([2, 2]);
});

test('crashes with different explanations are different failures, up to a limit', async () => {
  const crash = (signature: string): Draft => ({ anomalies: ['node-crashed'], signature });
  const finalExit = { anomalies: ['no-recovery'], signature: 'a' };
  const { search } = await searchOf([crash('a'), crash('b'), finalExit], true);
  expect(listOf(search)).toEqual([
    ['node-crashed', 2, 10],
    ['node-crashed', 1, 11],
  ]);
  const many = await searchOf(
    Array.from({ length: 30 }, (_, number) => crash(`${number}`)),
    true,
  );
  expect([many.search.failures.length, many.search.failed]).toEqual([10, 30]);
});

test('of one failure, further trials are stored if they made other moves', async () => {
  const drafts = ['a', 'a', 'b', 'c', 'b', 'd', 'e', 'f'].map((moves) => ({ ...stale, moves }));
  const { search, stored } = await searchOf(drafts, true);
  expect(search.failures[0]?.others?.map(({ seed }) => seed)).toEqual([12, 13, 15, 16]);
  expect(stored).toEqual([10, 12, 13, 15, 16]);
});

const undecided = { inconclusive: 1, whyInconclusive: 'no leader' };
const goal = (isReached: boolean): Draft => ({
  coverage: { ...noTrials.coverage, goals: [{ id: 'read n2', lack: 'no read reached n2', seen: Number(isReached) }] },
});

test.each<[string, RegExp, Draft[]]>([
  ['INCONCLUSIVE', /no trial/, []],
  ['INCONCLUSIVE', /only 60 operations/, [{}]],
  ['INCONCLUSIVE', /no fault/, [{ nemeses: [] }, { nemeses: [] }]],
  ['INCONCLUSIVE', /2 of 3 trials had no verdict/, [{}, undecided, undecided]],
  ['INCONCLUSIVE', /1 of 4 trials had no verdict \(first: no leader\)$/, [{}, {}, undecided, {}]],
  [
    'INCONCLUSIVE',
    /minimum: 5% of 3,120/,
    [{}, { coverage: { ...noTrials.coverage, counts: { operations: { failed: 3000 } } } }],
  ],
  ['PASS', /Partial: it leaks/, [{ caveats: ['it leaks'] }, {}]],
  ['PASS', /Partial: no read reached n2/, [goal(false), goal(false)]],
  ['PASS', /^(?!.*Partial)/, [goal(false), goal(true), { untested: ['a hook'] }, { untested: [] }]],
])('without a failure, the trials together decide: %s, %s', async (outcome, because, drafts) => {
  expect(await searchOf(drafts)).toMatchObject({ outcome, because: expect.stringMatching(because) });
});

test('a trial without a verdict is stored, and a shard that passes does not outvote it', async () => {
  const [doubtful, passing] = [await searchOf([{}, undecided, {}]), await searchOf([{}, {}, {}])];
  expect([doubtful.stored, passing.outcome]).toEqual([[11], 'PASS']);
  const merged = mergeSearches([passing.search, doubtful.search], []) as SearchedTrials;
  expect(conclude(merged).outcome).toBe('INCONCLUSIVE');
  expect(merged.undecided?.map(({ seed }) => seed)).toEqual([11]);
});

test('a search keeps the pass with the worst value, beside its sample', async () => {
  const { search, stored } = await searchOf([1, 5, 9, 2].map((failover) => ({ failover })));
  expect([search.worst?.map(({ seed }) => seed), stored]).toEqual([[12], [10, 12]]);
});

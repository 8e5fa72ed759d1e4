/** The whole engine on a recorded suite. Only the sockets, the database and the containers are a model. */

import { describe, expect, test, vi } from 'vitest';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Controls } from '#harness/core/model/driver';
import type { Connection } from '#harness/core/model/target';
import { mapStrings } from '#harness/core/secrets/records';
import type { Explore, PointSelection } from '#harness/core/test/points';
import { createRandom } from '#harness/core/util/random';
import { quiet, run } from '#harness/run/run.fixture';
import { workloadOf } from '#harness/service/actions/workload';
import { createSimWorld } from '#harness/worlds/sim/world';
import { notebook } from '#targets/catalogue/notebook.fixture';
import { sampled } from '#test/testing/sample';
import type { TestedApplication } from '../application.ts';
import type { Assessment } from '../check/assess.ts';
import { allOrNothing, races } from '../flow-tests.ts';
import { Baselines } from '../learn/baselines.ts';
import { definitionOf } from '../tests.ts';
import { createBank, type Design } from './bank.fixture.ts';
import { recordedClient } from './client.ts';
import { withValues } from './given-values.ts';
import type { GivenValue, Recorded } from './model.ts';
import type { Omission } from './omissions.ts';

const clock = vi.hoisted(() => {
  const virtual = { now: () => 0 };
  // The budget is then virtual time too.
  vi.spyOn(performance, 'now').mockImplementation(() => virtual.now() / 1e6);
  return virtual;
});
let bank: ReturnType<typeof createBank>;

vi.mock('../../changes/observer.ts', () => ({ observe: async () => bank.observer }));
vi.mock('../../changes/restart.ts', () => ({
  restartApplication: ({ sleep }: Controls) => bank.restart(sleep),
}));
vi.mock('./send.ts', () => ({
  send: (_: string, request: Recorded, values: ReadonlyMap<GivenValue, string>) =>
    bank.replay(mapStrings(request.exchange, (text) => withValues(text, request, values))),
}));

async function explore(design: Design, selection: PointSelection = {}, kind = races) {
  clock.now = () => 0;
  const application: TestedApplication = {
    actions: new Map(),
    invariants: [],
    suite: { record: (controls, watch) => bank.record(controls, watch) },
  };
  const { scenario, explore: begin } = definitionOf(kind, application, { ...quiet, workload: 'bank' });
  const connection = { node: 'api', address: () => '' } as unknown as Connection;
  const announced: string[] = [];
  const explorer = (begin as Explore)({
    ...selection,
    isOwn: () => true,
    status() {},
    recurred: ({ point }) => announced.push(point),
  });
  const result = await run({
    target: {
      ...notebook,
      roles: () => ({ api: 'node' }),
      node: () => ({ start() {}, onMessage() {}, onRequest() {}, inspect: () => ({}) }),
      clients: { bank: (_, options) => recordedClient(connection, options) },
    },
    scenario,
    registries: { workloads: { bank: workloadOf('bank', application) }, nemeses: {} },
    createWorld(options) {
      const world = createSimWorld(options);
      clock.now = world.cluster.now;
      bank = createBank(world.cluster, design);
      return { ...world, cluster: { ...world.cluster, calls: bank.calls } };
    },
    driver: (controls) => explorer.begin()({ ...controls, connect: () => connection }),
  });
  const ids = explorer.end(result).flatMap(({ anomalies }) => anomalies.map(({ id }) => id));
  const sweep = explorer.sweep();
  const leftOut: readonly Omission[] = Object(sweep.details.suite).leftOut ?? [];
  const outcome = { invalid: 'fail', unknown: 'inconclusive', valid: sweep.partial ? 'partial' : 'pass' }[result.valid];
  return { outcome, ids, sweep, announced, doubts: result.doubts, gaps: leftOut.filter(({ isGap }) => isGap) };
}

test.each([races, allOrNothing])('$name plainly passes a sound write, a login and a POST that reads', async (kind) => {
  expect(await explore({ posts: ['visit', 'search'] }, {}, kind)).toMatchObject({ outcome: 'pass', gaps: [] });
});

test.each([
  ['a file beside a correct statement', 'upload'],
  ['a request that drops a table of its own', 'import'],
])('a lost update in %s is found', async (_, name) => {
  expect((await explore({ posts: [name] })).ids).toEqual([`race/suite.POST /${name}`]);
});

test.each([
  ['broken', 'it got HTTP 500'],
  ['forbidden', 'it was always refused'],
  ['guess', 'data changed during it, although it was refused'],
  ['reset', 'it empties a table'],
  ['like', 'it changes the answer of `GET /state`'],
])('POST /%s is a gap, because %s', async (name, because) => {
  expect(await explore({ posts: ['visit', name] })).toMatchObject({
    outcome: 'partial',
    gaps: [{ request: `POST /${name}`, because: expect.stringContaining(because) }],
  });
});

test.each([
  ['visit', false, 'inconclusive'],
  ['visit', true, 'partial'],
  ['deposit', false, 'fail'],
])('after a failed suite, POST /%s with allowSuiteFailure: %s ends as %s', async (name, allowSuiteFailure, outcome) => {
  expect(await explore({ posts: [name], suiteFails: true }, { allowSuiteFailure })).toMatchObject({ outcome });
});

test.each([5, 100_000])('the last of %i units is sold twice', async (stock) => {
  const { ids } = await explore({ posts: ['stock', 'buy'], stock });
  expect(ids).toEqual(['race/suite.POST /buy/at-limit']);
});

test('a limit is raced although the request beyond it succeeds, without an effect', async () => {
  expect((await explore({ posts: ['claim'] })).ids).toEqual(['race/suite.POST /claim']);
});

test('a write that no recorded request has made is a gap', async () => {
  const { outcome, sweep } = await explore({ posts: ['visit'], unrecorded: 'deposit' });
  expect([outcome, sweep.notes[0]]).toEqual(['partial', expect.stringContaining('api → db: UPDATE balance')]);
});

describe.each<[string, Partial<Design>]>([
  ['tokens that expire', { tokenLasts: seconds(12) }],
  ['a rate limiter', { maxRequests: 40 }],
  ['sessions that end with the process', { restartEndsSessions: true }],
  ['all three', { tokenLasts: seconds(12), maxRequests: 40, restartEndsSessions: true }],
])('with %s', (_, obstacles) => {
  test('a sound application passes at every point', async () => {
    const { outcome, sweep } = await explore({ posts: ['visit', 'stock'], ...obstacles });
    expect(outcome, sweep.notes.join('\n')).toBe('pass');
  });

  test('no fault raises a false alarm', async () => {
    const { outcome, sweep } = await explore({ posts: ['visit', 'stock'], ...obstacles }, {}, allOrNothing);
    expect([outcome, sweep.details.suspicions]).toEqual([obstacles.restartEndsSessions ? 'partial' : 'pass', []]);
  });

  test('a lost update is found', async () => {
    expect((await explore({ posts: ['deposit'], ...obstacles })).ids).toEqual(['race/suite.POST /deposit']);
  });
});

test('slow first requests after the restart do not refute a race', async () => {
  const { ids } = await explore({ posts: ['stock', 'buy'], coldLatency: seconds(4) });
  expect(ids).toEqual(['race/suite.POST /buy/at-limit']);
});

test('a finding takes one restart and one more login, although the restart ends the session', async () => {
  await explore({ posts: ['deposit'], restartEndsSessions: true });
  expect(bank.counts).toMatchObject({ restarts: 1, logins: 2 });
});

test.each([
  ['deposit', 'fail'],
  ['stock', 'partial'],
])('an application that hangs is restarted and named, and POST /%s ends as %s', async (name, expected) => {
  const { outcome, sweep } = await explore({ posts: [name, 'visit'], leaksAfter: 36 });
  expect([outcome, sweep.details.suspicions]).toEqual([expected, []]);
  expect(sweep.notes).toContainEqual(expect.stringContaining('stopped answering'));
});

test('a token that the suite has signed itself, and that has expired, is named', async () => {
  const { outcome, doubts } = await explore({ posts: ['deposit'], hasOwnToken: true, tokenLasts: seconds(12) });
  expect([outcome, doubts[0]]).toEqual(['inconclusive', expect.stringContaining('HTTP 401')]);
});

test('whenever the budget ends and whichever replays fail, no difference and no untested write is passed over', async () => {
  const assess = vi.spyOn(Baselines.prototype, 'assess');
  const outcomes = new Set<string>();
  let unconfirmed = 0;
  for (let seed = 0; seed < sampled(150); seed++) {
    const random = createRandom(seed);
    const posts = ['visit', ...['deposit', 'transfer', 'broken'].filter(() => random.int(0, 1) === 0)];
    const [kind, bug] = random.pick([[races, 'deposit'] as const, [allOrNothing, 'transfer'] as const]);
    const percent = random.pick([0, 3, 15]);
    const fails = () => random.int(1, 100) <= percent;
    // The recording takes about 70 s.
    const budget = milliseconds(random.int(65_000, kind === races ? 130_000 : 220_000));
    assess.mockClear();
    const { outcome, sweep, announced, gaps } = await explore({ posts, fails }, { budget }, kind);
    const label = `seed ${seed}`;
    outcomes.add(outcome);

    if (posts.includes(bug)) expect(outcome, label).not.toBe('pass');
    else expect(outcome, label).not.toBe('fail');

    for (const name of outcome === 'inconclusive' ? [] : posts) {
      const points = sweep.points.filter(({ action }) => action.includes(`/${name}#`));
      const isNamed = points.length > 0 || gaps.some(({ request }) => request === `POST /${name}`);
      expect(isNamed, `${label}: ${name}`).toBe(true);
      if (!points.some((point) => point.outcome === 'PASS')) expect(outcome, `${label}: ${name}`).not.toBe('pass');
    }

    const assessments = assess.mock.settledResults.flatMap(({ type, value }, index) =>
      type === 'fulfilled' ? { ...(value as Assessment), point: assess.mock.calls[index]?.[0].id } : [],
    );
    for (const point of sweep.points.filter(({ action }) => action.includes(`/${bug}#`))) {
      const differing = assessments.filter((one) => one.point === point.id && one.kind !== 'same');
      if (differing.length === 0 || outcome === 'fail') continue;
      const isSuspected = JSON.stringify(sweep.details.suspicions).includes(`/${bug}`);
      expect(point.outcome === 'INCONCLUSIVE' || isSuspected, `${label}: ${point.id}`).toBe(true);
      const visible = differing.filter((one) => one.kind === 'visible');
      if (new Set(visible.map(({ tried }) => tried)).size < 2) continue;
      unconfirmed++;
      expect([outcome, announced.includes(point.id)], `${label}: ${point.id}`).toEqual(['inconclusive', true]);
    }
  }
  expect([...outcomes].sort()).toEqual(['fail', 'inconclusive', 'partial', 'pass']);
  expect(unconfirmed).toBeGreaterThan(sampled(10));
});

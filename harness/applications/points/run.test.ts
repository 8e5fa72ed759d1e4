import { describe, expect, test } from 'vitest';
import { notebook } from '#targets/catalogue/notebook.fixture';
import { promisedClient } from '../../core/model/define.ts';
import type { History } from '../../core/model/types.ts';
import { quiet, run } from '../../run/run.fixture.ts';
import { action, resolveActions } from '../../service/actions/action.ts';
import { workloadOf } from '../../service/actions/workload.ts';
import { atMostOnce, exactlyOnce } from '../../service/invariants/effects.ts';
import { createSimWorld } from '../../worlds/sim/world.ts';
import { crashPoints } from './crash-test.ts';
import { runPoints } from './drive.ts';
import { competingInput } from './execute/competing-input.ts';
import type { CrashPoint } from './plan/crash-points.ts';
import { byLikelihood } from './plan/order.ts';
import type { Supervisor, Tried } from './run.ts';
import { type Bug, createShop } from './shop.fixture.ts';

const unused = async (): Promise<never> => Promise.reject(new Error('the model answers instead'));
const application = {
  actions: resolveActions({ order: action({ idempotent: true, run: unused }) }),
  invariants: [
    atMostOnce('charged', { action: 'order', read: unused }),
    exactlyOnce('shipped', { action: 'order', read: unused, within: '20s' }),
  ],
};

async function explore(
  bug?: Bug,
  choose: typeof byLikelihood = byLikelihood,
  signal?: AbortSignal,
  isOutOfTime = (_: History) => false,
) {
  let history: () => History;
  let shop: ReturnType<typeof createShop>;
  const tried = new Map<string, Tried>();
  const supervisor: Supervisor = {
    choose: ({ all }) => choose(all as CrashPoint[]),
    admit: () => true,
    extend: () => true,
    isShortened: () => false,
    emit: (event) => event.type === 'tried' && tried.set(event.point.id, event.tried),
    interrupts: () => isOutOfTime(history()),
  };
  const result = await run({
    target: {
      ...notebook,
      roles: () => ({ api: 'node', worker: 'behind' }),
      clientRole: 'node',
      node: () => ({ start() {}, onMessage() {}, onRequest() {}, inspect: () => ({}) }),
      clients: { shop: () => promisedClient(shop.perform) },
    },
    scenario: { ...quiet, workload: 'shop', checkers: crashPoints.checkers(application, []) },
    registries: { workloads: { shop: { ...workloadOf('shop', application), checkers: () => [] } }, nemeses: {} },
    createWorld(options) {
      const world = createSimWorld(options);
      history = options.recorder.soFar;
      shop = createShop(world.cluster, bug);
      return { ...world, cluster: { ...world.cluster, calls: shop.calls } };
    },
    driver: async (controls) =>
      (await runPoints([{ test: crashPoints, selection: {}, supervisor }], application, controls)).flat(),
    ...(signal && { signal }),
  });
  const anomalies = result.verdicts.flatMap((verdict) => verdict.anomalies);
  const blamed = anomalies.map(({ fault }) => result.history.faults.find(({ id }) => id === fault)?.options.point);
  return { ...result, tried, blamed, text: anomalies.map(({ because }) => because).join('\n') };
}

describe('a crash test', () => {
  test('passes a sound shop, with a point for each of its calls and none for idle polls or reads', async () => {
    const { valid, doubts, tried } = await explore();
    expect([valid, doubts]).toEqual(['valid', []]);
    const effects = [
      'api/%/db:COMMIT(INSERT orders)',
      'worker/%/carrier:POST /parcels',
      'worker/%/db:COMMIT(DELETE jobs)',
    ];
    const statements = ['api/%/db:INSERT orders', 'worker/%/db:DELETE jobs'];
    const at = (calls: readonly string[], ...faults: string[]) =>
      calls.flatMap((call) => faults.map((fault) => call.replace('%', fault)));
    const expected = [
      ...at(effects, 'kill-before', 'lose-reply', 'hold'),
      ...at(statements, 'lose-reply', 'hold'),
      'api/hold/db:SELECT orders',
      'api/kill-after/db:COMMIT(INSERT orders)',
      'worker/kill-after/db:COMMIT(DELETE jobs)',
      'worker/lose-reply/db:SELECT jobs',
    ];
    expect([...tried.keys()].sort()).toEqual(expected.map((id) => `order/${id}`).sort());
    expect(tried.get('order/worker/lose-reply/db:SELECT jobs')?.evidence).toEqual([
      expect.stringMatching(/→ order-\d+/),
    ]);
    expect(tried.get('order/worker/kill-after/db:COMMIT(DELETE jobs)')?.evidence).toEqual(['COMMIT  → job done']);
  });

  test.each([
    [
      'outbox',
      'api/kill-before/queue:POST /jobs',
      /^api killed after `db: COMMIT\(INSERT orders\)`, before `queue: POST \/jobs`\. Lost/,
    ],
    [
      'outbox-with-recovery',
      'api/lose-reply/db:COMMIT(INSERT orders)',
      /^api lost the reply to `db: COMMIT.*`\. Lost effect/,
    ],
    ['check-then-insert', 'api/hold/db:INSERT orders', /^api held after .*, while (order-\d+) was sent again\. .* \1 /],
  ] as const)('finds %s at %s, and again if only that point is tried', async (bug, point, sentence) => {
    const id = `order/${point}`;
    const found = await explore(bug);
    expect([found.valid, found.blamed, [...found.tried.keys()].at(-1)]).toEqual(['invalid', [id], id]);
    expect(found.text).toMatch(sentence);
    expect((await explore(bug, (points) => points.filter((other) => other.id === id))).blamed).toEqual([id]);
  });

  test('a commit is still found by its number, and a merged point by its ID', async () => {
    const ids = ['order/worker/kill-before/db:COMMIT', 'order/api/kill-before/db:SELECT orders'];
    const { valid, tried } = await explore(undefined, (points) => points.filter(({ id }) => ids.includes(id)));
    expect([valid, [...tried.keys()].sort()]).toEqual(['valid', ids.sort()]);
  });

  test.each(['migrations', 'long-migrations'] as const)(
    '%s change neither the points nor their order',
    async (work) => {
      const listOf = async (bug?: Bug): Promise<readonly string[]> => {
        let ids: readonly string[] = [];
        await explore(bug, (points) => {
          ids = byLikelihood(points).map(({ id }) => id);
          return [];
        });
        return ids;
      };
      const ids = await listOf(work);
      expect(ids).toEqual(await listOf());
      expect(ids.slice(0, 6).map((id) => id.split('/')[2]?.split('-')[0])).toEqual([
        'hold',
        'kill',
        'lose',
        'hold',
        'kill',
        'lose',
      ]);
    },
  );

  test('blames a violation that shows during a later point on the point of its key', async () => {
    const id = 'order/worker/kill-before/db:COMMIT';
    const { blamed, tried } = await explore('late-duplicate', (points) => [
      ...points.filter((point) => point.id === id),
      ...points.filter(({ caller }) => caller === 'api'),
    ]);
    expect(tried.get(id)?.holds).toBe(true);
    expect(tried.size).toBeGreaterThan(1);
    expect(blamed).toEqual([id]);
  });

  test('blames no point for a violation without faults', async () => {
    const { valid, faults, text } = await explore('not-idempotent');
    expect([valid, faults]).toEqual(['invalid', 0]);
    expect(text).toMatch(/^Duplicate effect: order-0/);
  });

  test('is inconclusive if a trap never springs', async () => {
    const { valid, doubts } = await explore('rare-call');
    expect(valid).toBe('unknown');
    expect(doubts.join('\n')).toMatch(/cache:GET \/warm: the fault was not injected/);
  });

  test('ends with its history when it is interrupted', async () => {
    const stop = new AbortController();
    const chooseAndStop: typeof byLikelihood = (points) => {
      stop.abort();
      return points;
    };
    const { valid, interrupted, history } = await explore(undefined, chooseAndStop, stop.signal);
    expect([valid, interrupted, history.complete]).toEqual(['unknown', true, true]);
  });
});

test('a competing input repeats everything except the values that are unique to a request', () => {
  const inputs = [0, 1, 2].map((index) => ({ id: `id${index}`, item: { sku: `sku${index >> 1}` } }));
  const [first, , last] = inputs;
  expect(competingInput(first ?? null, last ?? null, inputs)).toEqual({ id: 'id2', item: { sku: 'sku0' } });
});

test.each([1, 2, 5, 9])('a budget that ends during fault %i gives no verdict on it', async (count) => {
  const { valid, tried, history } = await explore(
    undefined,
    byLikelihood,
    undefined,
    ({ faults }) => faults.length >= count,
  );
  expect(history.faults).toHaveLength(count);
  expect([...tried.keys()]).not.toContain(history.faults.at(-1)?.options.point);
  expect(valid).toBe('valid');
});

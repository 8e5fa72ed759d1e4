import { expect, test, vi } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { PointInfo, PointSelection } from '../../core/test/points.ts';
import { action, resolveActions } from '../../service/actions/action.ts';
import { flow } from '../../service/actions/flow.ts';
import { createExplorer } from './explorer.ts';
import type { PointTest, Run, Stages } from './run.ts';

const clock = vi.hoisted(() => {
  const state = { now: 0 };
  vi.spyOn(performance, 'now').mockImplementation(() => state.now);
  return state;
});

vi.mock('./learn/idle.ts', () => ({ observeIdle: async () => true }));

const run = async (): Promise<null> => null;
const actions = resolveActions({ order: action({ run }), buy: flow().step('cart', run).step('pay', run) });
const points = [...actions.keys()].map((name) => ({ id: name, action: name, call: '', fault: '', window: '' }));

/** Discovery and each point take 10 s. */
const kind: PointTest = {
  name: 'any',
  title: '',
  about: '',
  checkers: () => [],
  stages: () => ({
    learn: () => after10s(true),
    plan: async () => ({ all: points, ordered: points }),
    named: () => [],
    tryPoint: () => after10s({ holds: true, outcome: 'PASS' } as const),
    finish: async () => true,
    close: () => undefined,
  }),
};

async function after10s<Value>(value: Value): Promise<Value> {
  clock.now += 10_000;
  return value;
}

const controls = {
  cluster: {
    now: () => clock.now * 1e6,
    calls: { watch() {}, trap: async () => ({ sprung: Promise.resolve({ heal: () => new Promise(() => {}) }) }) },
  },
  recorder: { soFar: () => ({ header: { world: 'docker' }, events: [], operations: [] }), event() {} },
  clientNodes: [],
  mask: String,
  async sleep(duration: number) {
    clock.now += duration / 1e6;
  },
} as unknown as Controls;

type Change = (run: Run) => Partial<Stages<PointInfo>>;

const explorerOf = (selection: PointSelection, change?: Change) =>
  createExplorer(
    { ...kind, stages: (run) => ({ ...kind.stages(run), ...change?.(run) }) },
    { actions, invariants: [] },
    [],
    { ...selection, isOwn: () => true, status() {} },
  );

async function explore(selection: PointSelection, change?: Change) {
  const explorer = explorerOf(selection, change);
  const doubts = await explorer.begin()(controls);
  const { partial, notes, points: found } = explorer.sweep();
  return { outcomes: found.map(({ id, outcome }) => `${id} ${outcome}`).join(), partial, notes, doubts };
}

test.each<[PointSelection, string, boolean]>([
  [{ budget: seconds(31) }, 'order PASS,buy.cart PASS,buy.pay PASS', false],
  [{ actions: ['buy'] }, 'buy.cart PASS,buy.pay PASS', true],
  [{ actions: ['buy.pay', 'order'] }, 'order PASS,buy.pay PASS', true],
  [{ list: true, most: 2 }, 'order SKIPPED,buy.cart SKIPPED', true],
])('any kind of test honours %j', async (selection, outcomes, partial) => {
  expect(await explore(selection)).toEqual({ outcomes, partial, notes: [], doubts: [] });
});

test('a search that the budget cuts short says so, and is inconclusive only if no point was tried', async () => {
  expect(await explore({ budget: seconds(15) })).toEqual({
    outcomes: 'order PASS,buy.cart SKIPPED,buy.pay SKIPPED',
    partial: true,
    notes: [expect.stringMatching(/15 s ran out.* 2 points would take about 1 min.*--budget 1m.*--shard 1\/3/)],
    doubts: [],
  });
  expect((await explore({ budget: seconds(5) })).doubts).toHaveLength(1);
});

test('an unknown action is refused', async () => {
  await expect(explore({ actions: ['ordr'] })).rejects.toThrow('no action `ordr`');
});

test('the budget ends a point on time, and the point has no outcome even if it catches the error', async () => {
  const start = clock.now;
  const result = await explore({ budget: seconds(100) }, ({ executor }) => ({
    tryPoint: () =>
      executor.controls.sleep(seconds(60)).then(
        () => ({ holds: true, outcome: 'PASS' }),
        () => ({ holds: false, outcome: 'FAIL' }),
      ),
  }));
  expect(clock.now - start).toBe(100_000);
  expect(result).toMatchObject({ outcomes: 'order PASS,buy.cart SKIPPED,buy.pay SKIPPED', doubts: [] });
  expect(result.notes[0]).toContain('Point buy.cart');
});

test('the budget does not wait for a heal', async () => {
  const { doubts } = await explore({ budget: seconds(20) }, ({ executor }) => ({
    async tryPoint() {
      const { sprung } = await executor.calls.trap({} as never);
      await (await sprung).heal();
      return { holds: true, outcome: 'PASS' };
    },
  }));
  expect(doubts).toEqual(['the time budget ran out before any point had a verdict']);
});

const postponing: Change = () => ({
  plan: async () => ({ all: points, ordered: [], later: points }),
  rounds: () => [{ priority: 9, plan: async () => ({ all: [], ordered: points }) }],
});

test('under a budget, a test with later points gets its share of a stack, and they all count as planned', async () => {
  const selection = { budget: seconds(40) };
  const [first, second] = [explorerOf(selection), explorerOf(selection, postponing)];
  await first.begin([second])(controls);
  for (const explorer of [first, second])
    expect(explorer.sweep().points.map(({ outcome }) => outcome)).toEqual(['PASS', 'SKIPPED', 'SKIPPED']);
});

import { expect, test, vi } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { PointSelection } from '../../core/test/points.ts';
import { action, resolveActions } from '../actions/action.ts';
import { flow } from '../actions/flow.ts';
import { createExplorer } from './explorer.ts';
import type { TestKind } from './kind.ts';

const clock = vi.hoisted(() => {
  const state = { now: 0 };
  vi.spyOn(performance, 'now').mockImplementation(() => state.now);
  return state;
});

const run = async (): Promise<null> => null;
const actions = resolveActions({ order: action({ run }), buy: flow().step('cart', run).step('pay', run) });
const points = [...actions.keys()].map((name) => ({ id: name, action: name, call: '', fault: '', window: '' }));

/** Discovery and each point take 10 s. */
const kind: TestKind = {
  name: 'any',
  title: '',
  about: '',
  checkers: () => [],
  driver: (_, __, tracker) => async () => {
    clock.now += 10_000;
    for (const point of tracker.choose(points, points)) {
      clock.now += 10_000;
      tracker.tried(point, { holds: true, evidence: [] }, 0);
    }
    return [];
  },
};

async function explore(selection: PointSelection) {
  const explorer = createExplorer(kind, { actions, invariants: [] }, [], {
    ...selection,
    isOwn: () => true,
    status() {},
  });
  const doubts = await explorer.begin()({} as Controls);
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
    notes: [expect.stringContaining('budget of 15 s ran out')],
    doubts: [],
  });
  expect((await explore({ budget: seconds(5) })).doubts).toHaveLength(1);
});

test('an unknown action is refused', async () => {
  await expect(explore({ actions: ['ordr'] })).rejects.toThrow('no action `ordr`');
});

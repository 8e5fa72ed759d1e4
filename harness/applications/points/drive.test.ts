/** Two scripted tests on one stack, from the suite down to their stored histories. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folder, suite } from '#controller/suite/suite.fixture';
import { notebook } from '#targets/catalogue/notebook.fixture';
import type { Calls } from '../../core/faults/cluster.ts';
import { malfunctionNote } from '../../core/faults/malfunction.ts';
import { promisedClient } from '../../core/model/define.ts';
import { type Checker, invalid, valid } from '../../core/model/verdict.ts';
import type { PointInfo, PointSelection } from '../../core/test/points.ts';
import { readHistory } from '../../histories/store.ts';
import { quiet } from '../../run/run.fixture.ts';
import { action, resolveActions } from '../../service/actions/action.ts';
import { createSimWorld } from '../../worlds/sim/world.ts';
import { findingNotes, findingsChecker } from './check/findings.ts';
import type { PointTest, Run, Tried } from './run.ts';
import { definitionOf } from './tests.ts';

const application = { actions: resolveActions({ pay: action({ run: async () => null }) }), invariants: [] };
const pointOf = (id: string): PointInfo => ({ id, action: 'pay', call: '', fault: '', window: '' });
const calls = { watch() {}, flush: async () => [] } as unknown as Calls;

/** A request with an input violates it, and the input is the point to blame. */
const invariant: Checker = {
  name: 'invariant',
  check({ operations }) {
    const point = operations.find(({ input }) => input !== null)?.input;
    return point
      ? invalid('invariant', [{ name: 'lost', because: '', operations: [], point: String(point) }], '')
      : valid('invariant', '');
  },
};

type Script = (run: Run) => Promise<Partial<Tried>>;

const violation =
  (blamed: string): Script =>
  async ({ executor }) => {
    await executor.perform({ action: 'pay', key: 'k', input: blamed });
    return { holds: false };
  };

/** The number in a point's ID is its priority. @param scripts what happens at a point on the first stack */
async function runBoth(scripts: Readonly<Record<string, Script>>, points: PointSelection = {}) {
  const stacks: string[][] = [];
  const kindOf = (name: string, priorities: readonly number[]): PointTest => ({
    name,
    title: '',
    about: '',
    observesChanges: true,
    checkers: () => [findingsChecker(name), invariant],
    stages: (run) => ({
      learn: async () => true,
      plan: async () => ({ all: [], ordered: [] }),
      rounds: () =>
        priorities.map((priority) => {
          const all = [pointOf(name + priority)];
          return { priority, plan: async () => ({ all, ordered: all }) };
        }),
      named: () => [],
      async tryPoint({ id }) {
        stacks.at(-1)?.push(id);
        await run.executor.perform({ action: 'pay', key: id, input: null });
        return { holds: true, outcome: 'PASS', ...(stacks.length === 1 && (await scripts[id]?.(run))) };
      },
      async finish() {
        run.note(findingNotes.compared, { points: 1 });
        return true;
      },
      close: () => undefined,
    }),
  });
  const worlds = ['docker'] as const;
  const target = {
    ...notebook,
    worlds,
    clients: { [quiet.workload]: () => promisedClient(async () => ({ type: 'ok', output: null })) },
  };
  const { findings } = await suite([], {
    patterns: [kindOf('a', [1, 2, 5]), kindOf('b', [1, 3, 4])].map((kind) => ({
      target,
      pattern: {
        id: `shop/${kind.name}`,
        title: '',
        worlds,
        flaws: [],
        controls: [definitionOf(kind, application, quiet)],
      },
    })),
    world: 'docker',
    seeds: 1,
    parallel: 1,
    points,
    createDockerWorld(options) {
      stacks.push([]);
      const world = createSimWorld(options);
      return { ...world, cluster: { ...world.cluster, calls } };
    },
  });
  return {
    stacks: stacks.map((ids) => ids.join(' ')),
    outcomes: findings.map(({ outcome }) => outcome),
    results: findings.flatMap(({ tests }) => tests),
  };
}

test('the tests take turns by priority, and a finding belongs to one of them, also in its stored history', async () => {
  const finding = { id: 'race/pay', name: 'race', because: '', operations: [], point: 'b3' };
  const { stacks, outcomes, results } = await runBoth({
    async b3(run) {
      run.note(findingNotes.finding, finding);
      return { outcome: 'FAIL', finding };
    },
  });
  expect({ stacks, outcomes }).toEqual({ stacks: ['a1 b1 a2 b3 b4 a5'], outcomes: ['PASS', 'FAIL'] });
  const stored = results.map(({ test, shown, operations }) => {
    const { history } = readHistory(join(folder, 'run', shown?.file ?? ''));
    return [history.header.pattern, operations, test.scenario.checkers[0]?.check(history).anomalies];
  });
  expect(stored).toEqual([
    ['shop/a', 3, []],
    ['shop/b', 3, [finding]],
  ]);
});

const runningOut: Script = async (run) => {
  run.ranOut();
  run.inconclusive.add('sold out');
  return { outcome: 'SKIPPED' };
};

test.each<[string, Script, string[], string[]]>([
  ['a violation', violation('a2'), ['b3 b4'], ['FAIL', 'PASS']],
  ['a late violation of the other test', violation('b1'), ['a2 a5'], ['PASS', 'FAIL']],
  ['the end of seeded data', runningOut, ['a2 a5', 'b3 b4'], ['PASS', 'PASS']],
  ['an inconclusive point', async () => ({ outcome: 'INCONCLUSIVE' }), ['a2 a5', 'b3 b4'], ['PASS', 'PASS']],
])('after %s, a test without a failure goes on alone', async (_, a2, later, outcomes) => {
  expect(await runBoth({ a2 })).toMatchObject({ stacks: ['a1 b1 a2', ...later], outcomes });
});

test('--keep-going reaches the rounds that were not planned before a violation', async () => {
  expect((await runBoth({ a2: violation('a2') }, { keepGoing: true })).stacks).toEqual(['a1 b1 a2', 'a5', 'b3 b4']);
});

test('after a malfunction, no point fails and no more are tried', async () => {
  const finding = { id: 'race/pay', name: 'race', because: '', operations: [], point: 'a2' };
  const { stacks, outcomes, results } = await runBoth({
    async a2(run) {
      run.executor.note(malfunctionNote, 'the fault agent exited');
      run.note(findingNotes.finding, finding);
      return { outcome: 'FAIL', finding };
    },
  });
  expect({ stacks, outcomes }).toEqual({ stacks: ['a1 b1 a2'], outcomes: ['INCONCLUSIVE', 'INCONCLUSIVE'] });
  expect(results[0]?.sweep?.points.map(({ outcome }) => outcome)).not.toContain('FAIL');
});

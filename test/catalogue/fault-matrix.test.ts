/** The generated fault matrix: what it injects, what it leaves out, what it finds and what it reports. */

import { describe, expect, test } from 'vitest';
import type { SuiteOptions } from '../../controller/suite/options.ts';
import { suite } from '../../controller/suite/suite.fixture.ts';
import { type FaultModel, matrixFaultOf, validateFaultModel } from '../../harness/core/faults/fault-model.ts';
import { rulesOf } from '../../harness/core/faults/fault-plan.ts';
import type { History } from '../../harness/core/model/types.ts';
import { unknown, valid } from '../../harness/core/model/verdict.ts';
import { nemeses } from '../../nemeses/index.ts';
import { untestedLine } from '../../reports/fault-coverage.ts';
import { findingReplay } from '../../reports/model.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import { mergeFaultCoverage } from '../../targets/catalogue/matrix/fault-coverage.ts';
import { patternsOf } from '../../targets/catalogue/matrix/fault-matrix.ts';
import type { FaultPair } from '../../targets/catalogue/results.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { fanOutNode } from '../../targets/mechanisms/fan-out/fan-out.ts';
import { fanOut } from '../../targets/mechanisms/fan-out/patterns.ts';
import { queries } from '../../targets/mechanisms/fan-out/workloads/queries.ts';

const [partialResults] = fanOut.patterns;
/** Its only scenario kills a worker. */
const small: Target = {
  ...fanOut,
  patterns: [
    {
      ...partialResults,
      flaws: [],
      controls: partialResults.controls.filter(({ name }) => name === 'one-worker-less'),
    },
  ],
};
const { faultModel: _, ...withoutModel } = small;

const matrixOf = (target: Target) => patternsOf(target).at(-1) as FailurePattern;

const faultsIn = (target: Target, role: string) => {
  const rules = testsOf(matrixOf(target)).flatMap(({ scenario }) => scenario.faults.flatMap(rulesOf));
  const aimed = rules.filter(({ options }) => (options?.role ?? options?.node ?? role) === role);
  return [
    ...new Set(aimed.filter(({ nemesis }) => nemesis !== 'lull').map((rule) => matrixFaultOf(rule) ?? rule.nemesis)),
  ].sort();
};

const run = (target: Target, options: Partial<SuiteOptions> = {}, brief = false) =>
  suite([], {
    patterns: patternsOf(target).map((pattern) => ({ target, pattern, brief })),
    registry: { targets: { [target.name]: target }, workloads: { queries }, nemeses },
    seeds: 1,
    ...options,
  });

describe('the fault model', () => {
  test('without one, only the kinds of fault that the scenarios inject are generated, at every role', () => {
    expect(faultsIn(withoutModel, 'coordinator')).toEqual(['disk-slow', 'kill', 'slow']);
  });

  test("without one, a scenario's own checkers are left out", () => {
    const checkersOf = (target: Target) =>
      new Set(testsOf(matrixOf(target)).flatMap(({ scenario }) => scenario.checkers.map(({ name }) => name)));
    expect(checkersOf(small).size).toBeGreaterThan(1);
    expect([...checkersOf(withoutModel)]).toEqual(['crashes']);
  });

  test('an exclusion applies only to its role', () => {
    const excludes = [{ faults: ['clock', 'redeliver'], role: 'worker', because: 'a test' }] as const;
    const target = { ...small, faultModel: { excludes } };
    const missing = faultsIn(target, 'coordinator').filter((fault) => !faultsIn(target, 'worker').includes(fault));
    expect(missing).toEqual(['clock', 'duplicate', 'redeliver']);
  });

  test.each([
    [{}, 'has no list `excludes`'],
    [{ excludes: [{ faults: ['kil'], because: 'a test' }] }, 'names the unknown fault `kil`'],
    [{ excludes: [{ faults: ['kill'], role: 'boss', because: 'a test' }] }, 'names the unknown role `boss`'],
    [{ excludes: [{ faults: ['kill'] }] }, 'excludes kill without a reason'],
  ])('%j is refused', (faultModel, message) => {
    expect(() => validateFaultModel({ ...small, faultModel: faultModel as FaultModel })).toThrow(message);
  });
});

test('finds request IDs that start at zero after a restart, which no scenario of the target does', async () => {
  const target: Target = {
    ...small,
    node: (environment, variant) =>
      fanOutNode({ ...environment, random: { ...environment.random, int: (min) => min } }, variant),
  };
  const { findings } = await run(target, { seeds: 6 });
  expect(findings.map(({ pattern, outcome }) => [pattern.id, outcome])).toEqual([
    ['fan-out/partial-results', 'PASS'],
    ['fan-out/fault-matrix', 'FAIL'],
  ]);
});

test('the default run takes one control, which rotates with the base seed', async () => {
  const namesAt = async (baseSeed: number) =>
    (await run(small, { baseSeed }, true)).findings.at(-1)?.tests.map((result) => result.test.name);
  expect([await namesAt(5), await namesAt(6)]).toEqual([['at-coordinator'], ['at-worker']]);
});

test("the default run's replay command names the control that ran", async () => {
  const { findings } = await run(small, { baseSeed: 6 }, true);
  expect(findings.map(findingReplay).at(-1)).toContain('fan-out/fault-matrix --flaw at-worker --seed');
});

describe("if most runs of the default run's control prove nothing", () => {
  /** The result if the runs on the given seeds prove nothing. The sample starts with the seeds 6 and 7. */
  const resultWithout = async (...idleSeeds: number[]) => {
    const idle = {
      name: 'serving',
      check: ({ header }: History) => (idleSeeds.includes(header.seed) ? unknown : valid)('serving', 'a test'),
    };
    const pattern = small.patterns[0] as FailurePattern;
    const controls = testsOf(pattern).map((own) => ({ ...own, scenario: { ...own.scenario, checkers: [idle] } }));
    const target = { ...small, patterns: [{ ...pattern, controls }] };
    const found = (await run(target, { baseSeed: 6, seeds: 3 }, true)).findings.at(-1)?.tests[0];
    return [found?.outcome, found?.tried];
  };

  test('it takes more seeds, until half of its runs have passed', async () => {
    expect(await resultWithout(6)).toEqual(['PASS', 2]);
    expect(await resultWithout(6, 7)).toEqual(['PASS', 4]);
  });

  test('it is inconclusive after eight seeds', async () => {
    expect(await resultWithout(6, 7, 8, 10, 12)).toEqual(['INCONCLUSIVE', 8]);
  });
});

describe('coverage', () => {
  test('one seed tests every pair that is not excluded', async () => {
    const excludes = [{ faults: ['clock'], role: 'worker', because: 'a test' }] as const;
    const { faultCoverage = [] } = await run({ ...small, faultModel: { excludes } });
    expect(faultCoverage.flatMap(({ pairs }) => pairs.filter(({ status }) => status !== 'tested'))).toEqual([
      { role: 'worker', fault: 'clock', status: 'excluded', because: 'a test' },
    ]);
    expect(untestedLine(faultCoverage)).toBeUndefined();
  });

  test('the terminal names the pairs that no run injected', async () => {
    const { faultCoverage = [] } = await run(withoutModel);
    expect(untestedLine(faultCoverage)).toContain(
      '6 of 20 pairs of role and fault were tested; not tested: coordinator (power, pause, partition,',
    );
  });

  test('a pair is tested if any shard tested it', () => {
    const shard = (...statuses: FaultPair['status'][]) => ({
      target: 'fan-out',
      pairs: statuses.map((status, index): FaultPair => ({ role: `role-${index}`, fault: 'kill', status })),
    });
    expect(
      mergeFaultCoverage([shard('tested', 'untested', 'untested'), shard('untested', 'tested', 'untested')]),
    ).toEqual([shard('tested', 'tested', 'untested')]);
  });
});

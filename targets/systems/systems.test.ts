/** Tests the definitions of all systems and their checkers, without containers. */

import { describe, expect, it } from 'vitest';
import { type Draft, fail, fault, follows, historyOf, info, names, ok } from '../../checkers/lib/history.fixture.ts';
import { nemesesOf } from '../../harness/core/faults/fault-plan.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { recipesOf } from '../../harness/worlds/docker/images/images.ts';
import { deliveries } from '../../workloads/deliveries.ts';
import type { Target } from '../catalogue/flaws.ts';
import { testsOf } from '../catalogue/tests.ts';
import { wholePairs } from './cassandra/workloads.ts';
import { runningCounts } from './flink/counts.ts';
import { systems } from './index.ts';
import { attemptLimit, duringFaults, errorRateLimit } from './parts/checkers.ts';
import { leavesOpen, singleProbes } from './resilience4j/checkers.ts';

describe.each(Object.values<Target>(systems).filter(({ untested }) => untested === undefined))('$name', (target) => {
  const scenarios = target.patterns.flatMap(testsOf).map(({ scenario }) => scenario);

  it('is run under a partition, a kill and a pause', () => {
    expect(scenarios.flatMap(({ faults }) => faults.flatMap(nemesesOf))).toEqual(
      expect.arrayContaining(['partition', 'kill', 'pause']),
    );
  });

  it('defines every client, setting and image recipe that its scenarios use', () => {
    const { system, reference, clients, roles, defaultNodes } = target;
    for (const { workload, settings = {}, nodes = defaultNodes } of scenarios) {
      expect(clients).toHaveProperty([workload]);
      expect(Object.keys(reference)).toEqual(expect.arrayContaining(Object.keys(settings)));
      const ids = Object.keys(roles(nodes));
      for (const id of ids)
        expect(recipesOf(system).map(({ name }) => name)).toContain(system?.container(id, ids, reference).image);
    }
  });

  it('can read the Java sources of its image recipes', () => {
    for (const { prepare = '', jars } of recipesOf(target.system))
      if (jars !== undefined && prepare.includes('javac')) expect(prepare).toMatch(/^public class (Main|Worker)\b/m);
  });
});

const times = (count: number, make: (index: number) => Draft): Draft[] =>
  Array.from({ length: count }, (_, index) => make(index));
const lastRead = (output: Json): Draft => ok('read', null, output, 900, 901, { phase: 'final' });
const faults = [fault('operator', ['n2'], 100, 200)];

describe('delivery checks', () => {
  const checked = (workload: Workload, arrived: Json, options = {}) => {
    const history = historyOf({
      operations: [ok('add', 1, null, 0, 1), ok('add', 5, null, 2, 3), info('add', 2, 4, 5), lastRead(arrived)],
    });
    return workload.checkers(options).flatMap(({ check }) => names(check(history)));
  };

  it('allow duplicates only with atLeastOnce, and never allow a loss', () => {
    expect(checked(deliveries, [5, 1])).toEqual([]);
    expect(checked(deliveries, [1, 5, 2, 2])).toEqual(['duplicated-write']);
    expect(checked(deliveries, [1, 5, 5], { atLeastOnce: true })).toEqual([]);
    expect(checked(deliveries, [5, 5], { atLeastOnce: true })).toEqual(['lost-write']);
  });

  it.each([
    ['[[1,1],[2,1],[5,2]]', []],
    ['[[1,1],[5,1]]', ['wrong-count']],
    ['[[1,1],[5,2],[5,2]]', ['duplicated-write']],
    ['[[1,1],[5,2],[5,3]]', ['wrong-count', 'duplicated-write']],
    ['[[5,1]]', ['lost-write']],
  ])('with the counts %s report %j', (arrived, anomalies) => {
    expect(checked(runningCounts, JSON.parse(arrived))).toEqual(anomalies);
  });
});

it.each([
  [18, 2, 'valid'],
  [17, 3, 'invalid'],
  [5, 5, 'unknown'],
])(
  '%i successes and %i rejections during a fault are %s, ignoring timeouts and earlier calls',
  (good, bad, verdict) => {
    const operations = [
      ...times(good, () => ok('call', null, null, 150, 151)),
      ...times(bad, () => fail('call', null, 150, 151, {}, 'open')),
      ...times(30, () => info('call', null, 150, 151)),
      ...times(30, () => fail('call', null, 50, 51, {}, 'open')),
    ];
    const checker = errorRateLimit({
      anomaly: 'false-trip',
      error: /open/,
      atMost: 0.1,
      what: 'calls',
      select: duringFaults,
    });
    expect(checker.check(historyOf({ operations, faults })).valid).toBe(verdict);
  },
);

it('counts attempts at the backends', () => {
  const requests = times(20, (id) => info('add', id, 150, 151));
  const checked = (...reads: Draft[]) =>
    attemptLimit(2).check(historyOf({ operations: [...requests, ...reads], faults })).valid;
  const each = (count: number): Draft => lastRead(requests.flatMap(({ input }) => Array<Json>(count).fill(input)));
  expect([checked(each(2)), checked(each(3)), checked()]).toEqual(['valid', 'invalid', 'unknown']);
});

it('requires both rows of a pair to be equal', () => {
  const checked = (rows: Json) => wholePairs.check(historyOf({ operations: [lastRead(rows)] })).valid;
  expect([[], [3, 3], [3], [3, 4]].map(checked)).toEqual(['valid', 'valid', 'invalid', 'invalid']);
});

describe('an open breaker', () => {
  const rejection = fail('call', null, 100, 101, {}, 'open');

  it('probes with one call at a time', () => {
    const reached = (at: number, inFlight: number): Draft =>
      fail('call', null, at, at + 1, {}, `degraded, with ${inFlight} in flight`);
    const checked = (inFlight: number) =>
      singleProbes.check(historyOf({ operations: [reached(50, 9), rejection, reached(3000, inFlight)] })).valid;
    expect([checked(1), checked(2)]).toEqual(['valid', 'invalid']);
  });

  it('is stuck only if it is still open well after its wait duration', () => {
    const checked = (at: number, openBreakers: number) =>
      names(
        leavesOpen.check(
          historyOf({ operations: [rejection], observations: [{ ...follows('n1', at), state: { openBreakers } }] }),
        ),
      );
    expect([checked(5000, 1), checked(5000, 0), checked(2000, 1)]).toEqual([['stuck-open'], [], []]);
  });
});

/** What holds of all systems, and their own checkers: without a container. */
import { describe, expect, it } from 'vitest';
import { type Draft, fail, fault, follows, historyOf, info, names, ok } from '../../checkers/lib/history.fixture.ts';
import { nemesesOf } from '../../harness/core/faults/fault-plan.ts';
import type { Target, Workload } from '../../harness/core/model/target.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { recipesOf } from '../../harness/docker/images/images.ts';
import { flawsOf } from '../../harness/run/run-config.ts';
import { deliveries } from '../../workloads/deliveries.ts';
import { wholePairs } from './cassandra/workloads.ts';
import { runningCounts } from './flink/counts.ts';
import { systems } from './index.ts';
import { duringFaults, fewAttempts, fewErrors } from './parts/answers.ts';
import { leavesOpen, singleProbes } from './resilience4j/checkers.ts';

describe.each(Object.values<Target>(systems).filter(({ untested }) => untested === undefined))('$name', (target) => {
  const scenarios = target.patterns.flatMap(flawsOf).map(({ scenario }) => scenario);

  it('is run under a partition, a kill and a pause', () => {
    expect(scenarios.flatMap(({ faults }) => faults.flatMap(nemesesOf))).toEqual(
      expect.arrayContaining(['partition', 'kill', 'pause']),
    );
  });

  it('has a client, a setting and a recipe for all that its scenarios name', () => {
    const { system, reference, clients, roles, defaultNodes } = target;
    for (const { workload, settings = {}, nodes = defaultNodes } of scenarios) {
      expect(clients).toHaveProperty([workload]);
      expect(Object.keys(reference)).toEqual(expect.arrayContaining(Object.keys(settings)));
      const ids = Object.keys(roles(nodes));
      for (const id of ids)
        expect(recipesOf(system).map(({ name }) => name)).toContain(system?.container(id, ids, reference).image);
    }
  });
});

const times = (count: number, make: (index: number) => Draft): Draft[] =>
  Array.from({ length: count }, (_, index) => make(index));
const lastRead = (output: Json): Draft => ok('read', null, output, 900, 901, { phase: 'final' });
const faults = [fault('operator', ['n2'], 100, 200)];

describe('what has arrived', () => {
  const judged = (workload: Workload, arrived: Json, options = {}) => {
    const history = historyOf({
      operations: [ok('add', 1, null, 0, 1), ok('add', 5, null, 2, 3), info('add', 2, 4, 5), lastRead(arrived)],
    });
    return workload.checkers(options).flatMap(({ check }) => names(check(history)));
  };

  it('may be repeated only where that is allowed, and never be missing', () => {
    expect(judged(deliveries, [5, 1])).toEqual([]);
    expect(judged(deliveries, [1, 5, 2, 2])).toEqual(['duplicated-write']);
    expect(judged(deliveries, [1, 5, 5], { atLeastOnce: true })).toEqual([]);
    expect(judged(deliveries, [5, 5], { atLeastOnce: true })).toEqual(['lost-write']);
  });

  it.each([
    ['[[1,1],[2,1],[5,2]]', []],
    ['[[1,1],[5,1]]', ['wrong-count']],
    ['[[1,1],[5,2],[5,2]]', ['duplicated-write']],
    ['[[1,1],[5,2],[5,3]]', ['wrong-count', 'duplicated-write']],
    ['[[5,1]]', ['lost-write']],
  ])('with the counts %s is convicted of %j', (arrived, anomalies) => {
    expect(judged(runningCounts, JSON.parse(arrived))).toEqual(anomalies);
  });
});

it.each([
  [18, 2, 'valid'],
  [17, 3, 'invalid'],
  [5, 5, 'unknown'],
])('%i answers and %i rejections during a fault are %s, whatever timed out or came before', (good, bad, verdict) => {
  const operations = [
    ...times(good, () => ok('call', null, null, 150, 151)),
    ...times(bad, () => fail('call', null, 150, 151, {}, 'open')),
    ...times(30, () => info('call', null, 150, 151)),
    ...times(30, () => fail('call', null, 50, 51, {}, 'open')),
  ];
  const checker = fewErrors({ anomaly: 'false-trip', error: /open/, atMost: 0.1, what: 'calls', among: duringFaults });
  expect(checker.check(historyOf({ operations, faults })).valid).toBe(verdict);
});

it('attempts are counted at the back-ends', () => {
  const requests = times(20, (id) => info('add', id, 150, 151));
  const judged = (...reads: Draft[]) =>
    fewAttempts(2).check(historyOf({ operations: [...requests, ...reads], faults })).valid;
  const each = (count: number): Draft => lastRead(requests.flatMap(({ input }) => Array<Json>(count).fill(input)));
  expect([judged(each(2)), judged(each(3)), judged()]).toEqual(['valid', 'invalid', 'unknown']);
});

it('two rows are read both or neither', () => {
  const judged = (rows: Json) => wholePairs.check(historyOf({ operations: [lastRead(rows)] })).valid;
  expect([[], [3, 3], [3], [3, 4]].map(judged)).toEqual(['valid', 'valid', 'invalid', 'invalid']);
});

describe('a breaker that has opened', () => {
  const rejection = fail('call', null, 100, 101, {}, 'open');

  it('probes with one call at a time', () => {
    const reached = (at: number, inFlight: number): Draft =>
      fail('call', null, at, at + 1, {}, `ill, with ${inFlight} in flight`);
    const judged = (inFlight: number) =>
      singleProbes.check(historyOf({ operations: [reached(50, 9), rejection, reached(3000, inFlight)] })).valid;
    expect([judged(1), judged(2)]).toEqual(['valid', 'invalid']);
  });

  it('is stuck only when its wait is long over', () => {
    const judged = (at: number, openBreakers: number) =>
      names(
        leavesOpen.check(
          historyOf({ operations: [rejection], observations: [{ ...follows('n1', at), state: { openBreakers } }] }),
        ),
      );
    expect([judged(5000, 1), judged(5000, 0), judged(2000, 1)]).toEqual([['stuck-open'], [], []]);
  });
});

import { describe, expect, it } from 'vitest';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { History } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { createRandom, type Random } from '../../harness/core/util/random.ts';
import { sampling } from '../../targets/mechanisms/sampling/patterns.ts';
import { estimates, unbiased, wholeTraces } from '../../workloads/contracts/sampling/model.ts';
import type { Promises } from '../../workloads/contracts/sampling/options.ts';
import type { Input } from '../../workloads/contracts/sampling/rules/events.ts';
import { byPeriod, byTraffic } from '../../workloads/contracts/sampling/rules/groups.ts';
import { eventsFor, falseAlarmRate, rangeOf } from '../../workloads/contracts/sampling/rules/statistics.ts';
import { drawSkewed } from '../../workloads/contracts/sampling/scenarios/scripts.ts';
import { itFinds, outcomeOf } from './traffic.fixture.ts';

type Sampler = (events: Input[], random: Random) => Input[];

const nodes = ['n1', 'n2'];
const half: Promises = { share: 0.5, visibleWithin: 1e9 };
const coin: Sampler = (events, random) => events.filter(() => random.chance(0.5));
const everyOther: Sampler = (events) => events.filter(({ id }) => id % 2 === 0);

function run(sampler: Sampler, length: number, seed = 1, readAt = 5000, perTrace = 1): History {
  const random = createRandom(seed);
  const events = Array.from({ length }, (_, id) => ({
    id,
    traceId: `${Math.floor(id / perTrace)}`,
    isError: false,
    ...drawSkewed(random, nodes),
  }));
  let estimate = 0;
  const reads = nodes.map((node) => {
    const own = events.filter((event) => event.node === node);
    const kept = sampler(own, random);
    estimate += ((own.length / length) * kept.filter(({ isError }) => isError).length) / kept.length;
    return ok(
      'sample',
      null,
      kept.map(({ id }) => id),
      readAt,
      readAt,
      { node },
    );
  });
  const emits = events.map((event) => ok('emit', event, null, 0, 1, event));
  return historyOf({ operations: [...emits, ...reads, ok('estimate', null, estimate, 6000, 6000)] });
}

const runs = (count: number, sampler: Sampler, length: number) =>
  Array.from({ length: count }, (_, seed) => run(sampler, length, seed));
const outcome = (checker: Checker, history: History): string => outcomeOf(checker.check(history));

describe('the contract sampling', () => {
  // One in a million cannot be counted, so the same checks get a rate that can.
  it.each<[string, Promises, Sampler]>([
    ['a coin', half, coin],
    ['a reservoir', { size: 30, visibleWithin: 1e9 }, (events, random) => random.shuffle(events).slice(0, 30)],
  ])('fails %s no more often than its false-alarm rate', (_, promises, sampler) => {
    const histories = runs(100, sampler, 160);
    for (const checker of [unbiased(promises, byTraffic, 0.1), estimates(promises, 0.1)])
      expect(histories.filter((history) => outcome(checker, history) !== 'valid').length).toBeLessThanOrEqual(10);
  });

  it.each([0.05, 0.5, 0.9])('leaves just under one in a million outside the range for a share of %d', (share) => {
    let chances = [1];
    for (let event = 0; event < 500; event++)
      chances = [...chances, 0].map((chance, kept, all) => chance * (1 - share) + (all[kept - 1] ?? 0) * share);
    const [least, most] = rangeOf(500, share, falseAlarmRate);
    const outside = 1 - chances.slice(least, most + 1).reduce((sum, chance) => sum + chance);
    expect(outside).toBeLessThan(1e-6);
    expect(outside).toBeGreaterThan(1e-7);
  });

  it('sends enough events to find errors that are kept half as often', () => {
    const length = eventsFor(half);
    const biased: Sampler = (events, random) => events.filter(({ isError }) => random.chance(isError ? 0.25 : 0.5));
    for (const history of runs(20, biased, length))
      expect(outcome(unbiased(half, byTraffic), history)).toBe('biased-sample');
  });

  it('with `keepsErrors`, sends a quiet node as many successes as a quarter of the run needs', () => {
    const random = createRandom(1);
    const drafts = Array.from({ length: eventsFor({ ...half, keepsErrors: true }) }, () =>
      drawSkewed(random, nodes, true),
    );
    expect(drafts.filter(({ node, isError }) => node === 'n2' && !isError).length).toBeGreaterThan(
      (0.85 * eventsFor(half)) / 4,
    );
  });

  it('names the group with the clearest bias', () => {
    const history = run((events, random) => coin(events, random).filter(({ isError }) => !isError), 1000);
    expect(unbiased(half, byTraffic).check(history).summary).toMatch(/has 0 of \d+ errors/);
  });

  it('fails a systematic sample only under periodic traffic', () => {
    const history = run(everyOther, 400);
    expect([byTraffic, byPeriod(half)].map((groups) => outcome(unbiased(half, groups), history))).toEqual([
      'valid',
      'biased-sample',
    ]);
  });

  it('needs every error with `keepsErrors`, and an estimate that corrects for them', () => {
    const promises = { share: 0.2, visibleWithin: 1e9, keepsErrors: true };
    const history = run((events, random) => events.filter(({ isError }) => isError || random.chance(0.2)), 2000);
    expect(outcome(unbiased(promises, byTraffic), history)).toBe('valid');
    expect(outcome(estimates(promises), history)).toBe('biased-estimate');
    expect(outcome(unbiased({ ...half, keepsErrors: true }, byTraffic), run(coin, 400))).toBe('biased-sample');
  });

  it('tells whole traces from partial ones', () => {
    const byTrace: Sampler = (events) => events.filter(({ traceId }) => Number(traceId) % 2 === 0);
    expect([byTrace, coin].map((sampler) => outcome(wholeTraces(half), run(sampler, 100, 1, 5000, 2)))).toEqual([
      'valid',
      'partial-trace',
    ]);
  });

  it('abstains if events were left out, after an early read, and with an empty sample', () => {
    const whole = run(everyOther, 400);
    const picked = { ...whole, operations: whole.operations.filter(({ index }) => index >= 400 || index % 2 === 0) };
    for (const history of [picked, run(coin, 400, 1, 500), run(() => [], 400)])
      expect(unbiased(half).check(history).abstained).toBe(true);
  });

  itFinds(sampling, 'modulo', 'periodic-traffic');
});

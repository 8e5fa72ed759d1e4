import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { at, during, every, fault, mix, nemesesOf, parallel, sequence, swarm } from '../core/faults/fault-plan.ts';
import type { FaultPlan, FaultRule, Range, Span } from '../core/model/target.ts';
import { createRandom } from '../core/util/random.ts';
import { drawSchedule } from './schedule.ts';

const range = fc.tuple(fc.nat(5000), fc.nat(5000)).map(([a, b]): [number, number] => [Math.min(a, b), Math.max(a, b)]);
/** A rule whose times are all ranges, which makes its guarantees easy to state. */
interface RangedRule extends FaultRule {
  readonly first: Range;
  readonly lasts: Range;
  readonly gap?: Range;
}
const rule: fc.Arbitrary<RangedRule> = fc
  .record({ first: range, lasts: range, gap: fc.option(range), times: fc.option(fc.integer({ min: 1, max: 5 })) })
  .map(({ first, lasts, gap, times }) => ({
    nemesis: 'kill',
    first,
    lasts,
    ...(gap === null ? {} : { gap }),
    ...(times === null ? {} : { times }),
  }));

test('faults follow their rule: first time, end of the run, gaps and maximum count', async () => {
  await fc.assert(
    fc.property(rule, fc.integer(), fc.integer({ min: 1, max: 20_000 }), (one, seed, duration) => {
      const faults = drawSchedule([one], duration, createRandom(seed));
      expect(faults.length).toBeLessThanOrEqual(one.times ?? (one.gap === undefined ? 1 : duration));
      const [first] = faults;
      if (first !== undefined) expect(first.at).toBeGreaterThanOrEqual(one.first[0]);
      faults.forEach(({ at, lasts }, index) => {
        expect(at).toBeLessThan(duration);
        expect(at + lasts).toBeLessThanOrEqual(duration);
        expect(lasts).toBeLessThanOrEqual(one.lasts[1]);
        const next = faults[index + 1];
        if (next !== undefined) expect(next.at - at - lasts).toBeGreaterThanOrEqual(one.gap?.[0] ?? 0);
      });
    }),
  );
});

test('the same seed gives the same schedule, and another rule does not move the faults of the first', async () => {
  await fc.assert(
    fc.property(rule, rule, fc.integer(), (one, other, seed) => {
      const draw = (rules: readonly FaultRule[]) => drawSchedule(rules, 10_000, createRandom(seed));
      expect(draw([one, other])).toEqual(draw([one, other]));
      const marked = { ...other, nemesis: 'pause' };
      expect(draw([one, marked]).filter(({ nemesis }) => nemesis === 'kill')).toEqual(draw([one]));
    }),
  );
});

test('faults are sorted by time', () => {
  const rules = [1, 2, 3].map(
    (index): FaultRule => ({ nemesis: `${index}`, first: [0, 99], lasts: [1, 9], gap: [0, 50] }),
  );
  const times = drawSchedule(rules, 10_000, createRandom(3)).map(({ at }) => at);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.length).toBeGreaterThan(300);
});

const drawn = (plan: FaultPlan, seed = 1, duration = 10_000) => drawSchedule([plan], duration, createRandom(seed));
const names = (plan: FaultPlan, seed?: number) => drawn(plan, seed).map(({ nemesis }) => nemesis);
const times = (plan: FaultPlan) => drawn(plan).map(({ at: time, lasts }) => [time, time + lasts]);

describe('fault plans', () => {
  it('`sequence` starts each part when the previous one ends', () => {
    expect(times(sequence(fault('a', 100), at(50, fault('b', 10)), fault('c', 1)))).toEqual([
      [0, 100],
      [150, 160],
      [160, 161],
    ]);
  });

  it('`parallel` starts all parts together and ends with the last', () => {
    const both = parallel(fault('a', 100), fault('b', 30));
    expect(times(sequence(both, fault('c', 1)))).toEqual([
      [0, 100],
      [0, 30],
      [100, 101],
    ]);
  });

  it('`every` repeats after its interval, or when the previous repetition ends if that is later', () => {
    expect(times(every(1000, fault('a', 10), 3))).toEqual([
      [0, 10],
      [1000, 1010],
      [2000, 2010],
    ]);
    expect(times(every(10, fault('a', 4000)))).toEqual([
      [0, 4000],
      [4000, 8000],
      [8000, 10_000],
    ]);
  });

  it('`during` ends its faults', () => {
    expect(times(during(200, 500, every(100, fault('a', 150))))).toEqual([
      [200, 350],
      [350, 500],
    ]);
    expect(times(during(200, 500, fault('a', 1000)))).toEqual([[200, 500]]);
  });

  it('a share refers to the whole run, at any depth', () => {
    const tenth: Span = { share: [0.1, 0.1] };
    expect(times(at(500, during(0, 4000, fault('a', tenth))))).toEqual([[500, 1500]]);
  });

  it('`mix` follows its weights', () => {
    const all = names(every(1, mix([9, fault('often', 0)], [1, fault('seldom', 0)])));
    const share = all.filter((name) => name === 'seldom').length / all.length;
    expect(all.length).toBeGreaterThan(5000);
    expect(share).toBeGreaterThan(0.08);
    expect(share).toBeLessThan(0.12);
  });

  it('`swarm` leaves whole classes out, each in about half of the seeds', () => {
    const storm = swarm(...['a', 'b', 'c', 'd'].map((name) => every(100, fault(name, 10))));
    const seen = Array.from({ length: 400 }, (_, seed) => new Set(names(storm, seed)));
    for (const name of ['a', 'b', 'c', 'd']) {
      const count = seen.filter((kept) => kept.has(name)).length;
      expect([name, count > 150 && count < 250]).toEqual([name, true]);
    }
    expect(seen.some((kept) => kept.size === 0)).toBe(true);
    expect(seen.some((kept) => kept.size === 4)).toBe(true);
  });

  it('zero duration with zero interval terminates', () => {
    expect(drawn(every(0, fault('a', 0)), 1, 1e12).length).toBeLessThanOrEqual(10_000);
  });

  it('any plan stays within the run and is deterministic', async () => {
    const span = fc.oneof(
      fc.nat(8000),
      range,
      fc
        .tuple(fc.double({ min: 0, max: 1, noNaN: true }), fc.double({ min: 0, max: 1, noNaN: true }))
        .map(([a, b]): Span => ({ share: [Math.min(a, b), Math.max(a, b)] })),
    );
    const { plan } = fc.letrec<{ plan: FaultPlan }>((tie) => ({
      plan: fc.oneof(
        { maxDepth: 4, withCrossShrink: true },
        fc.record({ nemesis: fc.constantFrom('a', 'b'), lasts: span }),
        fc.record({ at: span, of: tie('plan') }),
        fc.record({ every: span, of: tie('plan'), times: fc.integer({ min: 1, max: 5 }) }),
        fc.record({ sequence: fc.array(tie('plan'), { maxLength: 3 }) }),
        fc.record({ parallel: fc.array(tie('plan'), { maxLength: 3 }) }),
        fc.record({ mix: fc.array(fc.tuple(fc.integer({ min: 1, max: 5 }), tie('plan')), { maxLength: 3 }) }),
        fc.record({ during: fc.tuple(span, span), of: tie('plan') }),
        fc.record({ swarm: fc.array(tie('plan'), { maxLength: 3 }) }),
      ),
    }));
    await fc.assert(
      fc.property(plan, fc.integer(), (one, seed) => {
        const faults = drawn(one, seed);
        expect(faults).toEqual(drawn(one, seed));
        for (const { at: time, lasts, nemesis } of faults) {
          expect(time).toBeGreaterThanOrEqual(0);
          expect(lasts).toBeGreaterThanOrEqual(0);
          expect(time + lasts).toBeLessThanOrEqual(10_000);
          expect(nemesesOf(one)).toContain(nemesis);
        }
      }),
      { numRuns: 300 },
    );
  });
});

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { type Admission, type BreakerState, createBreaker, type Outcome, type Refusal } from './breaker.ts';
import { reference, type Settings, settingsOf } from './settings.ts';

const good: Outcome = { failed: false, slow: false };
const bad: Outcome = { failed: true, slow: false };
const slow: Outcome = { failed: false, slow: true };
const ms = (count: number): number => count * 1e6;

/** Disables the ramp by default, so that admission is deterministic. */
function breakerWith(settings: Partial<Settings> = {}) {
  const transitions: string[] = [];
  const breaker = createBreaker({ ...settingsOf({ rampFrom: 1 }), ...settings }, createRandom(1), (from, to) => {
    transitions.push(`${from} → ${to}`);
  });
  const call = (outcome: Outcome, now: number): boolean => {
    const admission = breaker.admit(now);
    if ('refused' in admission) return false;
    breaker.record(admission, outcome, now);
    return true;
  };
  const times = (count: number, outcome: Outcome, from: number): void => {
    for (let i = 0; i < count; i++) call(outcome, from + ms(i));
  };
  const admitted = (now: number): Admission => {
    const admission = breaker.admit(now);
    if ('refused' in admission) throw new Error(`refused: ${admission.refused}`);
    return admission;
  };
  const refused = (now: number): Refusal['refused'] | undefined => {
    const admission = breaker.admit(now);
    return 'refused' in admission ? admission.refused : undefined;
  };
  return { breaker, moves: transitions, call, times, admitted, refused };
}

/** A breaker that opened at 100 ms. */
function opened(settings: Partial<Settings> = {}) {
  const fixture = breakerWith(settings);
  fixture.times(20, bad, ms(81));
  expect(fixture.breaker.state).toBe('Open');
  return fixture;
}

describe('Closed', () => {
  test('opens when more than half of the calls fail, once the minimum volume is reached', () => {
    const { breaker, times, call } = breakerWith();
    times(19, bad, 0);
    expect(breaker.state).toBe('Closed');
    call(bad, ms(20));
    expect(breaker.state).toBe('Open');
  });

  test('stays closed when exactly half of the calls fail', () => {
    const { breaker, times, call } = breakerWith();
    times(20, good, 0);
    times(20, bad, ms(20));
    expect(breaker.state).toBe('Closed');
    call(bad, ms(41));
    expect(breaker.state).toBe('Open');
  });

  test('opens on slow calls too', () => {
    const { breaker, times } = breakerWith();
    times(20, slow, 0);
    expect(breaker.state).toBe('Open');
  });

  test('drops calls that have left the window', () => {
    const { breaker, times } = breakerWith();
    times(19, bad, 0);
    times(20, good, ms(2300));
    expect(breaker.counts(ms(2320))).toEqual({ calls: 20, failed: 0, slow: 0 });
    expect(breaker.state).toBe('Closed');
  });

  test('does not count ignored calls', () => {
    const { breaker, times } = breakerWith();
    times(100, 'ignored', 0);
    expect(breaker.counts(ms(100)).calls).toBe(0);
    expect(breaker.state).toBe('Closed');
  });
});

describe('Open', () => {
  test('rejects calls until the reset timeout expires, then half-opens', () => {
    const { breaker, refused, moves: transitions } = opened();
    expect(refused(ms(500))).toBe('open');
    expect(refused(ms(1099))).toBe('open');
    breaker.wake(ms(1099));
    expect(breaker.state).toBe('Open');
    breaker.wake(ms(1100));
    expect(transitions).toEqual(['Closed → Open', 'Open → HalfOpen']);
  });

  test('half-opens on a call if the timer is late', () => {
    const { breaker, admitted } = opened();
    expect(admitted(ms(1500)).state).toBe('HalfOpen');
    expect(breaker.state).toBe('HalfOpen');
  });
});

describe('HalfOpen', () => {
  test('admits `trialCalls` calls and rejects the rest', () => {
    const { admitted, refused } = opened();
    for (let i = 0; i < reference.trialCalls; i++) admitted(ms(1200));
    expect(refused(ms(1200))).toBe('trials');
  });

  test('closes when all trial calls succeed', () => {
    const { breaker, times, moves: transitions } = opened();
    times(2, good, ms(1200));
    expect(breaker.state).toBe('HalfOpen');
    times(1, good, ms(1210));
    expect(transitions.at(-1)).toBe('HalfOpen → Closed');
  });

  test.each([
    ['failed', bad],
    ['was slow', slow],
  ] as const)('reopens for a full reset timeout if a trial call %s', (_, outcome) => {
    const { breaker, call, refused, moves: transitions } = opened();
    call(good, ms(1200));
    call(outcome, ms(1210));
    expect(transitions.at(-1)).toBe('HalfOpen → Open');
    expect(refused(ms(2209))).toBe('open');
    breaker.wake(ms(2210));
    expect(breaker.state).toBe('HalfOpen');
  });

  test('frees the slot of an ignored trial call', () => {
    const { breaker, times } = opened();
    times(50, 'ignored', ms(1200));
    expect(breaker.state).toBe('HalfOpen');
    times(3, good, ms(1300));
    expect(breaker.state).toBe('Closed');
  });

  test('ignores the result of a call admitted before the circuit opened', () => {
    const fixture = breakerWith();
    const late = [fixture.admitted(ms(50)), fixture.admitted(ms(51))];
    fixture.times(20, bad, ms(81));
    fixture.breaker.wake(ms(1200));
    for (const admission of late) fixture.breaker.record(admission, bad, ms(1201));
    expect(fixture.breaker.state).toBe('HalfOpen');
  });

  test('ignores the result of a call from an earlier trial', () => {
    const fixture = opened();
    const late = fixture.admitted(ms(1200));
    fixture.call(bad, ms(1201));
    fixture.breaker.wake(ms(2300));
    fixture.breaker.record(late, bad, ms(2301));
    expect(fixture.breaker.state).toBe('HalfOpen');
    for (let i = 0; i < 3; i++) expect(fixture.call(good, ms(2302))).toBe(true);
    expect(fixture.breaker.state).toBe('Closed');
  });
});

test('admits a growing share of calls after closing', () => {
  const { breaker, times } = opened({ rampFrom: 0.25 });
  times(3, good, ms(1200));
  expect(breaker.state).toBe('Closed');
  const share = (from: number): number => {
    let through = 0;
    for (let i = 0; i < 1000; i++) if (!('refused' in breaker.admit(from))) through++;
    return through / 1000;
  };
  expect(share(ms(1203))).toBeLessThan(0.32);
  expect(share(ms(1203 + 500))).toBeGreaterThan(0.5);
  expect(share(ms(1203 + 500))).toBeLessThan(0.75);
  expect(share(ms(1203 + 1000))).toBe(1);
});

describe('with a safeguard off', () => {
  test('the first failure opens', () => {
    const { breaker, times, call } = breakerWith({ judgesRate: false });
    times(500, good, 0);
    call(bad, ms(600));
    expect(breaker.state).toBe('Open');
  });

  test('it never half-opens', () => {
    const { breaker, refused } = opened({ halfOpens: false });
    breaker.wake(ms(1e9));
    expect(refused(ms(1e9))).toBe('open');
  });

  test('every call is admitted in HalfOpen', () => {
    const { admitted } = opened({ limitsTrials: false });
    for (let i = 0; i < 100; i++) expect(admitted(ms(1200)).state).toBe('HalfOpen');
  });
});

/** A naive model of the breaker, which stores every call and filters them by the window. */
function oracle(settings: Settings) {
  let state: BreakerState = 'Closed';
  let since = 0;
  let seen: { part: number; outcome: Exclude<Outcome, 'ignored'> }[] = [];
  const part = (now: number): number => Math.floor(now / ((settings.windowMs * 1e6) / settings.buckets));
  const move = (to: BreakerState, now: number): void => {
    state = to;
    since = now;
    seen = [];
  };
  return {
    state: () => state,
    wake(now: number): void {
      if (state === 'Open' && now - since >= settings.resetMs * 1e6) move('HalfOpen', now);
    },
    record(outcome: Exclude<Outcome, 'ignored'>, now: number): void {
      if (state === 'Open') return;
      seen.push({ part: part(now), outcome });
      if (state === 'HalfOpen') {
        if (outcome.failed || outcome.slow) move('Open', now);
        else if (seen.length === settings.trialCalls) move('Closed', now);
        return;
      }
      const window = seen.filter((entry) => entry.part > part(now) - settings.buckets);
      const share = (count: number): number => count / window.length;
      const failed = share(window.filter((entry) => entry.outcome.failed).length);
      const late = share(window.filter((entry) => entry.outcome.slow).length);
      if (window.length < settings.minimumVolume) return;
      if (failed > settings.failureRateThreshold || late > settings.slowRateThreshold) move('Open', now);
    },
  };
}

test('agrees with an oracle that remembers every call', async () => {
  const settings = settingsOf({ rampFrom: 1, minimumVolume: 4 });
  const step = fc.record({
    after: fc.oneof(fc.integer({ min: 0, max: 100 }), fc.integer({ min: 0, max: 1500 })),
    outcome: fc.constantFrom(good, good, bad, slow, { failed: true, slow: true }),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80 }), (steps) => {
      const { breaker, call } = breakerWith(settings);
      const model = oracle(settings);
      // In the first window of its clock, the breaker keeps its counts when it closes.
      let now = ms(settings.windowMs);
      for (const { after, outcome } of steps) {
        now += ms(after);
        model.wake(now);
        if (call(outcome, now)) model.record(outcome, now);
        expect(breaker.state).toBe(model.state());
      }
    }),
    { numRuns: 500, seed: 1 },
  );
});

import { describe, expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { type Draft, event, fail, historyOf, info, names, ok } from '../../checkers/lib/history.fixture.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { algorithms, createLimit } from '../../targets/mechanisms/rate-limit/limits.ts';
import { rateLimit } from '../../targets/mechanisms/rate-limit/patterns.ts';
import { givenOf } from '../../workloads/contracts/parts/guarded/model.fixture.ts';
import { model } from '../../workloads/contracts/rate-limit/model.ts';
import type { Promises } from '../../workloads/contracts/rate-limit/options.ts';

const usual: Promises = { algorithm: 'sliding-log', limit: 1, per: 1e9, scope: 'user' };
const check = (operations: readonly Draft[], promises: Partial<Promises> = {}) =>
  (model(givenOf({ ...usual, ...promises }))[0] ?? expect.unreachable()).check(
    historyOf({ operations, events: [event('n1', 'started', 50_000)] }),
  );
const admitted = (at: number, key = 'a', node = 'n1'): Draft => ok('request', null, null, at, at + 1, { key, node });
const rejected = (at: number, key = 'a'): Draft => fail('request', null, at, at + 1, { key }, 'limited');

describe('the contract rateLimit', () => {
  it.each<[string, Partial<Promises>, Draft[]]>([
    ['over-admission', { algorithm: 'fixed-window' }, [admitted(0), admitted(5), rejected(9)]],
    ['over-admission', { tolerance: 1 }, [admitted(0), admitted(5), rejected(9)]],
    ['over-admission', { shared: false }, [admitted(0), admitted(5, 'a', 'n2'), rejected(9)]],
    ['false-limiting', { scope: 'global' }, [admitted(0), rejected(5, 'b')]],
    ['false-limiting', { algorithm: 'sliding-counter' }, [admitted(0), rejected(1500)]],
    ['false-limiting', { tick: 1e9 }, [admitted(0), rejected(1500)]],
    ['false-limiting', { algorithm: 'token-bucket', burst: 1 }, [rejected(0), admitted(1100)]],
  ])('reports %s, except with %j', (anomaly, design, operations) => {
    expect(names(check(operations))).toEqual([anomaly]);
    expect(check(operations, design).valid).toBe('valid');
  });

  it.each<[string, Partial<Promises>, Draft[]]>([
    ['false-limiting', { ignoresRejected: true }, [admitted(0), rejected(800), rejected(1500)]],
    ['over-admission', { survivesRestart: true }, [admitted(49_900), admitted(50_100), rejected(50_200)]],
  ])('reports %s only with %j', (anomaly, promise, operations) => {
    expect(check(operations).valid).toBe('valid');
    expect(names(check(operations, promise))).toEqual([anomaly]);
  });

  it('abstains if nothing was rejected', () => expect(check([admitted(0)]).abstained).toBe(true));

  it.each(algorithms)('passes %s with slow and lost answers, but not with another limit', (design) => {
    const algorithm = design === 'gcra' ? 'token-bucket' : design;
    for (let seed = 1; seed <= 20; seed++) {
      const random = createRandom(seed);
      const limit = random.int(1, 8);
      const limiter = createLimit[design](limit, limit);
      const delay = (): number => random.int(0, random.chance(0.05) ? 900 : 2);
      let at = 1000;
      const operations = Array.from({ length: 150 }, () => {
        at += random.int(0, random.chance(0.06) ? 2500 : 20);
        const isAllowed = limiter.left(at / 1000) >= 1;
        if (isAllowed) limiter.use(at / 1000, 1);
        const times = [at - delay(), at + delay()] as const;
        if (random.chance(0.01)) return info('request', null, ...times);
        return isAllowed ? ok('request', null, null, ...times) : fail('request', null, ...times, {}, 'limited');
      });
      const claiming = (claimed: number) =>
        names(check(operations, { algorithm, limit: claimed, ignoresRejected: true }));
      expect(claiming(limit), `seed ${seed}`).toEqual([]);
      expect(claiming(10 * limit), `seed ${seed}`).toEqual(['false-limiting']);
      if (limit > 4) expect(claiming(1), `seed ${seed}`).toEqual(['over-admission']);
    }
  });

  it.each(flawsOf(rateLimit).filter(({ flaw }) => flaw.name === 'fixed-window'))(
    'finds $flaw.name, and passes its fix',
    async ({ flaw }) => {
      const attempt = { seed: 1, flaw, scenario: 'window-edge' };
      expect(await detect(rateLimit, { ...attempt, isBuggy: true })).toMatchObject([{ namesPattern: true }]);
      expect(await detect(rateLimit, attempt)).toMatchObject([{ outcome: 'passed' }]);
    },
  );
});

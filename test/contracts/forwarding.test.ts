import { describe, expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { type Draft, fail, fault, historyOf, names, note, ok } from '../../checkers/lib/history.fixture.ts';
import type { StubOutcome } from '../../harness/core/measure/stub-traffic.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import type { JsonObject, NodeEvent } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { proxy } from '../../targets/mechanisms/proxy/patterns.ts';
import { shadow } from '../../targets/mechanisms/shadow/patterns.ts';
import { givenOf } from '../../workloads/contracts/parts/guarded/model.fixture.ts';
import { healthChecks } from '../../workloads/contracts/proxy/rules/health-checks.ts';
import { passiveChecks, recovers, retriesElsewhere } from '../../workloads/contracts/proxy/rules/outages.ts';
import { isPlausible, model } from '../../workloads/contracts/shadow/model.ts';

type Hop = readonly [host: string, outcome?: StubOutcome, text?: string];

/** Builds a history with one fault, which starts after a second. */
function traffic(options: JsonObject, until?: number) {
  const operations: Draft[] = [];
  const events: NodeEvent[] = [];
  const request = (at: number, path: string, [host, outcome = 200, text = '']: Hop): void => {
    const id = `req_${events.length}`;
    events.push(
      note('n1', stubNotes.start, { id, from: 'n1', host, path, text }, at),
      note('n1', stubNotes.end, { id, outcome }, at),
    );
  };
  return {
    request,
    call(at: number, hops: readonly Hop[], host = ''): void {
      const key = `key${1000 + operations.length}`;
      operations.push(
        host === 'none' ? fail('call', null, at, at + 2, { key }) : ok('call', null, { host }, at, at + 2, { key }),
      );
      for (const hop of hops) request(at + 1, `/${key}`, hop);
    },
    history: () => historyOf({ operations, events, faults: [fault('dependency', [], 1000, until, { options })] }),
  };
}

describe('the contract proxy', () => {
  const usual = { backends: { target: 'web' }, recovery: 1e9 };
  const outage = { target: 'web-1', failure: 'close' };

  it('passes any `fall` and `rise` under random check results, but not a stronger promise', () => {
    for (let seed = 1; seed <= 6; seed++) {
      const random = createRandom(seed);
      const [fall, rise] = [random.int(1, 3), random.int(1, 3)];
      const { request, call, history } = traffic(outage);
      let [isUp, contrary] = [true, 0];
      for (let at = 1000; at < 16_000; at += 100) {
        const passes = random.chance(0.5);
        request(at, '/health', ['web-1', passes ? 200 : 503]);
        // The proxy has not yet seen the result.
        if (isUp) call(at + 5, [['web-1']]);
        contrary = passes === isUp ? 0 : contrary + 1;
        if (contrary === (isUp ? fall : rise)) [isUp, contrary] = [passes, 0];
        if (isUp) call(at + 70, [['web-1']]);
      }
      const claiming = (changes: object) =>
        healthChecks({ ...usual, checkInterval: 1e8, fall, rise, ...changes }, 2).flatMap(({ check }) =>
          names(check(history())),
        );
      expect(claiming({}), `seed ${seed}`).toEqual([]);
      expect(claiming({ rise: rise + 1 }), `seed ${seed}`).toEqual(['health-flapping']);
      if (fall > 1) expect(claiming({ fall: fall - 1 }), `seed ${seed}`).toContain('dead-backend');
    }
  });

  it('counts failed calls only within one ejection, and needs a retry only if it is promised', () => {
    const { call, history } = traffic(outage);
    for (const at of [1100, 1200, 2300]) call(at, [['web-1', 'closed']]);
    const checkers = [
      passiveChecks({ ...usual, maxFails: 2, ejectFor: 1e9 }),
      passiveChecks({ ...usual, maxFails: 2, ejectFor: 2e9 }),
      retriesElsewhere(usual),
      retriesElsewhere({ ...usual, retriesElsewhere: true }),
    ];
    expect(checkers.map(({ check }) => check(history()).valid)).toEqual(['valid', 'invalid', 'valid', 'invalid']);
  });

  it.each([
    ['spreads its calls', 'invalid', 'web-2'],
    ['has a standby', 'valid', 'web-1'],
  ])('a proxy that %s and never returns to a backend is %s', (_, verdict, second) => {
    const { call, history } = traffic(outage, 2000);
    call(0, [['web-1']]);
    call(10, [[second]]);
    for (let at = 2000; at < 9000; at += 100) call(at, [['web-2']]);
    expect(recovers(usual, 2).check(history()).valid).toBe(verdict);
  });
});

describe('the contract shadow', () => {
  const usual = {
    production: { target: 'v1' },
    shadow: { target: 'v2' },
    share: 1,
    addedDelay: 1e8,
    exactCopies: true,
  };

  it.each<[string, string[], number, Hop[], string]>([
    ['are served', [], 3, [['v1'], ['v2', 503]], 'v1'],
    ['fail', ['production-affected'], 3, [['v1'], ['v2', 503]], 'none'],
    ['fail once', ['unknown'], 1, [['v1'], ['v2', 503]], 'none'],
    ['are repeated', ['production-affected'], 3, [['v1'], ['v2', 503], ['v1']], 'v1'],
    ["get the shadow's answer", ['production-affected'], 1, [['v1'], ['v2']], 'v2'],
    ['are copied with another body', ['altered-copy'], 1, [['v1', 200, 'body'], ['v2']], 'v1'],
  ])('calls that %s give %j', (_, expected, count, hops, answer) => {
    const { call, history } = traffic({ target: 'v2' });
    for (const at of [0, 10]) call(at, [['v1'], ['v2']], 'v1');
    for (let sent = 0; sent < count; sent++) call(1100 + 10 * sent, hops, answer);
    const verdicts = model(givenOf(usual)).map((checker) => checker.check(history()));
    expect(verdicts.flatMap((one) => (one.valid === 'unknown' ? 'unknown' : names(one)))).toEqual(expected);
  });

  it.each([0.1, 0.5, 0.9, 1])('accepts random samples of the share %d, but not a share that is far off', (share) => {
    const random = createRandom(1);
    const sample = (): number => Array.from({ length: 100 }).filter(() => random.chance(share)).length;
    expect(Array.from({ length: 1000 }, sample).filter((copied) => !isPlausible(copied, 100, share))).toEqual([]);
    expect(isPlausible(share > 0.5 ? 50 : 100, 100, share)).toBe(false);
  });
});

it.each([
  ['one-check-decides', 'one-check-fails', proxy],
  ['waits-for-the-shadow', 'shadow-hangs', shadow],
] as const)('finds %s with %s, and passes its fix', async (name, scenario, reference) => {
  const { flaw } = flawsOf(reference).find(({ flaw }) => flaw.name === name) ?? expect.fail();
  const runs = [true, false].map((isBuggy) => detect(reference, { seed: 1, flaw, scenario, isBuggy }));
  expect(await Promise.all(runs)).toMatchObject([[{ namesPattern: true }], [{ outcome: 'passed' }]]);
});

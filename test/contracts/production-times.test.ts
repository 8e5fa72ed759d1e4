/** Libraries with times of minutes to days, in the simulator. */

import { expect, test } from 'vitest';
import { type Contract, cache, defineService, lock, rateLimit } from '../../api/index.ts';
import { withinBudget } from '../../controller/options/contracts.ts';
import type { Settings } from '../../controller/options/options.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { whyInconclusive } from '../../harness/core/model/finding.ts';
import { untestedOf } from '../../harness/core/model/verdict.ts';
import { violationOf } from '../../harness/loop/results/runs.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { route } from './stateless.fixture.ts';

const hour = 3_600_000;
const day = 24 * hour;

const contracts = {
  limiter: rateLimit({
    algorithm: 'sliding-log',
    limit: 3,
    per: '1h',
    scope: 'user',
    ignoresRejected: true,
    client: { request: route('request') },
  }),
  cache: cache({ dependency: 'dep', ttl: '24h', keepsFor: '24h', readsThrough: true, client: { read: route('read') } }),
  lock: lock({
    lease: '1h',
    freedWithin: '61m',
    survives: 'nothing',
    client: { acquire: route<boolean>('acquire'), release: route('release') },
  }),
};

function serviceOf(contract: Contract, settings: object) {
  const entry = new URL('./production-times.mjs', import.meta.url);
  return defineService({
    name: 'service',
    programs: { app: { entry, ports: [80], environment: { SETTINGS: JSON.stringify(settings) } } },
    stubs: { dep: { as: 'sink' } },
    implements: contract,
  });
}

function run(contract: Contract, scenario: string, settings: object) {
  const target = serviceOf(contract, settings);
  const tests = target.patterns.flatMap((pattern) => testsOf(pattern).map((one) => ({ target, pattern, test: one })));
  const chosen = tests.find((one) => one.test.name === scenario) ?? expect.unreachable();
  const overrides = scenario === 'generated' ? { duration: seconds(1) } : {};
  return runOnce({ ...runConfigOf(chosen, 'sim', overrides), seed: 1, registries: combine([target]) });
}

test.each<[keyof typeof contracts, object, string, string[]]>([
  ['limiter', { ms: hour }, 'user-returns', []],
  ['limiter', { ms: 1.5 * hour }, 'user-returns', ['false-limiting']],
  ['limiter', { ms: hour / 60 }, 'generated', ['over-admission']],
  ['limiter', { ms: hour, design: 'forgets users' }, 'generated', ['over-admission']],
  ['cache', { ms: day }, 'value-kept', []],
  ['cache', { ms: day / 2 }, 'value-reread', ['needless-load']],
  ['cache', { ms: 2 * day }, 'value-ages', ['too-stale']],
  ['cache', { ms: day, design: 'reads the clock twice' }, 'reads-at-expiry', ['missing-value']],
  ['lock', { ms: hour }, 'holder-vanishes', []],
  ['lock', { ms: hour / 2 }, 'lease-ends', ['double-grant']],
])('a %s with %j has in %s the anomalies %j', async (name, settings, scenario, expected) => {
  const { valid, anomalies, verdicts } = await run(contracts[name], scenario, settings);
  expect(valid).toBe(expected.length === 0 ? 'valid' : 'invalid');
  expect(anomalies).toEqual(expect.arrayContaining(expected));
  expect(untestedOf(verdicts)).toEqual([]);
});

test('generated sequences wait for a day, and pause the process', async () => {
  const { valid, history } = await run(contracts.cache, 'generated', { ms: day });
  expect(valid).toBe('valid');
  expect(history.endedAt).toBeGreaterThan(day * 1e6);
  expect(history.faults.map(({ nemesis }) => nemesis)).toContain('pause');
});

test("a pass is partial if the service's timers make the wait too slow", async () => {
  const { valid, verdicts } = await run(contracts.limiter, 'user-returns', { ms: hour, design: 'polls' });
  expect(valid).toBe('valid');
  expect(untestedOf(verdicts).join()).toContain('timers');
});

test('containers skip the scenarios that wait for a day', () => {
  const target = serviceOf(contracts.cache, {});
  const chosen = target.patterns.map((pattern) => ({ target, pattern }));
  const skippedIn = (world: string): string[] =>
    withinBudget(chosen, { world } as Settings).flatMap(
      ({ pattern }) => pattern.contract?.skipped.map(({ name }) => name) ?? [],
    );
  expect(skippedIn('docker')).toContain('value-ages');
  expect(skippedIn('sim')).not.toContain('value-ages');
});

test('a limiter that delays is not blamed', async () => {
  const result = await run(contracts.limiter, 'user-returns', { ms: hour, design: 'delays' });
  expect(result.valid).toBe('unknown');
  expect(whyInconclusive(result)).toContain('does not wait');
});

test('a limiter that rejects in its body gets a hint', async () => {
  const result = await run(contracts.limiter, 'user-returns', { ms: hour, design: 'answers in the body' });
  expect(violationOf(result)).toContain('return false');
});

test('a pass is partial if a limiter leaves a request without an answer', async () => {
  const { valid, verdicts } = await run(contracts.limiter, 'generated', { ms: hour, design: 'hangs once' });
  expect(valid).toBe('valid');
  expect(untestedOf(verdicts).join()).toContain('1 request got no answer');
});

/** Sizes and times that were not lowered for the test. */
import { expect, test } from 'vitest';
import { batch, bulkhead, type Contract, cache, circuitBreaker, defineService } from '../../api/index.ts';
import { problemsIn } from './simulated.ts';
import { route } from './stateless.fixture.ts';

async function outcomeOf(contract: Contract, scenario: string, settings: object): Promise<string> {
  const entry = new URL('./production-settings.mjs', import.meta.url);
  const service = defineService({
    name: 'service',
    programs: { app: { entry, ports: [80], environment: { SETTINGS: JSON.stringify(settings) } } },
    stubs: { dep: { as: 'sink' } },
    implements: contract,
  });
  return (await problemsIn(service, scenario)).join() || 'a pass';
}

const guarded = { dependency: 'dep', client: { call: route('call') } };

test.each([
  [{ ms: 30_000 }, 'a pass'],
  [{ ms: 30_000, leaks: true }, 'leaked-permits'],
  [{ ms: 60_000, leaks: true }, 'no request was closed'],
])('a pool with %j and a `requestTimeout` of 30 s gives %s', async (settings, outcome) => {
  const contract = bulkhead({ ...guarded, concurrency: 3, requestTimeout: '30s' });
  expect(await outcomeOf(contract, 'request-times-out', { size: 3, ...settings })).toContain(outcome);
});

test.each([
  [250, 'a pass'],
  [251, 'over-capacity'],
])('a pool of %i with a `concurrency` of 250 gives %s', { tags: 'release' }, async (size, outcome) => {
  const contract = bulkhead({ ...guarded, concurrency: 250 });
  expect(await outcomeOf(contract, 'queue-fills', { size, ms: 30_000 })).toContain(outcome);
});

test('a promise about waiting is refused for a large pool', async () => {
  const contract = bulkhead({ ...guarded, concurrency: 250, maxWait: '1s' });
  await expect(outcomeOf(contract, 'queue-fills', {})).rejects.toThrow(/`maxWait`.*at most 200/);
});

test.each([
  [{ size: 128, ms: 500 }, 'a pass'],
  [{ size: 129, ms: 500 }, 'oversized-batch'],
  [{ size: 128, ms: 1 }, 'no batch reached 128 items'],
])('a batcher with %j and a `maxSize` of 128 gives %s', { tags: 'release' }, async (settings, outcome) => {
  const client = { submit: route('submit') };
  const contract = batch({ dependency: 'dep', maxSize: 128, maxWait: '500ms', acknowledges: 'buffered', client });
  expect(await outcomeOf(contract, 'full-batches', settings)).toContain(outcome);
});

test.each([
  [3_600_000, 'a pass'],
  [3600, 'needless-load'],
])('a lifetime of %i ms with a `keepsFor` of an hour gives %s', async (ms, outcome) => {
  const contract = cache({ dependency: 'dep', keepsFor: '1h', client: { read: route('read') } });
  expect(await outcomeOf(contract, 'value-reread', { ms })).toContain(outcome);
});

test('mixed failures are inconclusive if no call is rejected, although none had to be', async () => {
  const threshold = { failureRate: 0.5, minimumCalls: 20, window: '10ms' } as const;
  const contract = circuitBreaker({ ...guarded, ...threshold, opensOn: ['5xx'], resetTimeout: '1s' });
  expect(await outcomeOf(contract, 'mixed-failures', { ms: 1000 })).toContain('calls was rejected');
});

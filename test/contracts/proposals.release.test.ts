import { expect, test } from 'vitest';
import { cache, lock } from '../../api/index.ts';
import { problemsOf } from './guarded-shop.ts';
import { batcher, pool, proposalsFor, retrier } from './proposals.fixture.ts';
import { problemsIn } from './simulated.ts';
import { route, serviceOf } from './stateless.fixture.ts';

const items = (more: object) =>
  serviceOf(cache({ dependency: 'v1', ttl: '2s', client: { read: route('read') }, ...more }), 'none');

const owner = { acquire: route<boolean>('tryAcquire'), release: route('releaseOwn') };
const leases = (more: object) => serviceOf(lock({ lease: '2s', survives: 'nothing', client: owner, ...more }), 'none');

test.each([
  ['retry', retrier],
  ['bulkhead', pool],
  ['batcher', batcher],
  ['cache', items],
  ['lock', leases],
])('a correct %s breaks no usual promise, and passes with all kept lines pasted', async (_, serviceWith) => {
  const proposals = await proposalsFor(serviceWith({}));
  expect(proposals.filter(({ isKept, isUsual }) => !isKept && isUsual)).toEqual([]);
  const kept = proposals.filter(({ isKept }) => isKept).map(({ promise, value }) => [promise, value]);
  expect(kept).not.toEqual([]);
  expect(await problemsIn(serviceWith(Object.fromEntries(kept)))).toEqual([]);
});

test.each([
  ['above-400', 'skipsClientErrors'],
  ['above-500', 'retriesOn'],
])('a retry of the statuses %s would fail with %s', async (bug, promise) => {
  expect(await proposalsFor(retrier({}, bug), 'generated')).toContainEqual(
    expect.objectContaining({ promise, isKept: false }),
  );
});

test('a retry may promise only some server errors', async () => {
  const promises = { retriesOn: ['502', '503', '504'], usesAllAttempts: true };
  expect(await problemsIn(retrier(promises, 'above-500'), 'generated')).toEqual([]);
});

test.each([
  ['ignores-500', 'stuck-closed'],
  ['throws-above-400', 'false-positive'],
])('a breaker with the bug %s fails with %s', async (bug, anomaly) => {
  expect(await problemsOf({ order: ['breaker'], bug, scenario: 'generated' })).toEqual([`generated: ${anomaly}`]);
});

test('a loader whose cache hits fill its batches fails', async () => {
  const loader = { acknowledges: 'delivered', maxSize: 5, minInterval: '500ms', client: { submit: route('load') } };
  expect(await problemsIn(batcher(loader, 'counts-hits'), 'generated')).toEqual(['generated: early-flush']);
  expect(await problemsIn(batcher(loader), 'generated')).toEqual([]);
});

import { expect, test } from 'vitest';
import { batch, lock, shadow } from '../../api/index.ts';
import { problemsIn } from './simulated.ts';
import { items, leases, route, serviceOf } from './stateless.fixture.ts';

const locks = lock({
  lease: '1s',
  freedWithin: '2s',
  survives: 'nothing',
  client: { acquire: route('acquire'), release: route('release') },
});
const longLeases = lock({
  lease: '30s',
  survives: 'nothing',
  client: { acquire: route('acquireForLong'), release: route('releaseOwn') },
});
const mutex = lock({
  lease: 'none',
  survives: 'nothing',
  client: { acquire: route('enter'), release: route('leave') },
});
const batcher = batch({
  dependency: 'v1',
  maxWait: '100ms',
  acknowledges: 'buffered',
  client: { submit: route('submit') },
});
const mirror = shadow({
  production: 'v1',
  shadow: 'v2',
  share: 1,
  addedDelay: '200ms',
  compares: ['total'],
  client: { call: route('call') },
  hooks: { divergences: route('differences') },
});

test.each([
  ['never-expires', 'unavailable', 'holder-vanishes', locks],
  ['loses-wake-up', 'unavailable', 'contention', mutex],
  ['refuses-renewal', 'lost-lock', 'lease-renewed', leases],
  ['anyone-renews', 'double-grant', 'late-renewal', leases],
  ['keeps-timer', 'double-grant', 'generated', longLeases],
  ['keeps-errors', 'cached-failure', 'value-ages', items],
  ['expires-early', 'needless-load', 'value-kept', items],
  ['stops-flushing', 'no-recovery', 'sink-fails', batcher],
  ['stops-copying', 'no-recovery', 'shadow-fails', mirror],
  ['waits-when-full', 'late-answer', 'shadow-hangs', mirror],
  ['status-only', 'missed-divergence', 'bodies-differ', mirror],
])('reports the bug %s as %s in %s, and passes its fix', async (bug, anomaly, scenario, contract) => {
  expect(await problemsIn(serviceOf(contract, bug), scenario)).toEqual([`${scenario}: ${anomaly}`]);
  expect(await problemsIn(serviceOf(contract, 'none'), scenario)).toEqual([]);
});

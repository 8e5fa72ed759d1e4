import { expect, test } from 'vitest';
import { cache, lock } from '../../api/index.ts';
import { problemsIn } from './simulated.ts';
import { route, serviceOf } from './stateless.fixture.ts';

const locks = lock({
  lease: '2s',
  freedWithin: '2s',
  grantsWhenFree: true,
  survives: 'nothing',
  client: { acquire: route('tryAcquire'), release: route('releaseOwn'), renew: route('renew') },
});
const items = cache({
  dependency: 'v1',
  ttl: '2s',
  keepsFor: '2s',
  loadsPerMiss: 1,
  readsThrough: true,
  forgetsFailures: true,
  client: { read: route('read') },
});

test.each([
  ['forgets-renewal', 'double-grant', locks],
  ['keeps-errors', 'cached-failure', items],
])('generated sequences report the bug %s as %s, and pass its fix', async (bug, anomaly, contract) => {
  expect(await problemsIn(serviceOf(contract, bug), 'generated')).toContain(`generated: ${anomaly}`);
  expect(await problemsIn(serviceOf(contract, 'none'), 'generated')).toEqual([]);
});

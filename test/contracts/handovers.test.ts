import { expect, test } from 'vitest';
import { bulkhead, defineService, fanOut } from '../../api/index.ts';
import { problemsIn } from './simulated.ts';

const pool = bulkhead({
  dependency: 'dep',
  concurrency: 2,
  admitsWithin: '100ms',
  client: {
    call: ({ key, get }) => get(`/call/${key}`),
    callAndCancel: ({ key, input, get }) => get(`/call/${key}/${input}`),
  },
});

const search = fanOut({
  workers: 'dep',
  deadline: '2s',
  maxConcurrency: 2,
  client: { query: ({ key, get }) => get(`/query/${key}`).then(() => ({ result: 1, complete: true })) },
});

test.each([
  ['canceled-waiter', 'idle-permit', pool],
  ['uneven-workers', 'too-many-requests', search],
])('%s reports a wrong handover of a permit as %s, and passes its fix', async (scenario, anomaly, contract) => {
  const entry = new URL('./handovers.mjs', import.meta.url);
  const serviceWith = (BUG: string) =>
    defineService({
      name: 'service',
      programs: { app: { entry, ports: [80], environment: { BUG } } },
      stubs: { dep: { as: 'backend', replicas: 4 } },
      implements: contract,
    });
  expect(await problemsIn(serviceWith('true'), scenario)).toEqual([`${scenario}: ${anomaly}`]);
  expect(await problemsIn(serviceWith('false'), scenario)).toEqual([]);
});

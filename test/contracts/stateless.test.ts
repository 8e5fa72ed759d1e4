import { expect, test } from 'vitest';
import { problemsIn } from './simulated.ts';
import { items, leases, serviceOf } from './stateless.fixture.ts';

test.each([
  ['forgets-renewal', 'double-grant', leases],
  ['keeps-errors', 'cached-failure', items],
])(
  'generated sequences report the bug %s as %s, and pass its fix',
  { tags: 'release' },
  async (bug, anomaly, contract) => {
    expect(await problemsIn(serviceOf(contract, bug), 'generated')).toContain(`generated: ${anomaly}`);
    expect(await problemsIn(serviceOf(contract, 'none'), 'generated')).toEqual([]);
  },
);

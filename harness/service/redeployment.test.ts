import { expect, it } from 'vitest';
import { changedContainer } from '../core/model/stack/changed-container.ts';
import type { ContainerChanges } from '../core/model/stack/container.ts';
import { containerChangesOf } from './redeployment.ts';

it('adds variables, replaces a mount by its path, and applies the upgrade first', () => {
  const changes = containerChangesOf(
    {
      upgrade: { image: 'store:2', mounts: [{ from: 'next', to: '/app/' }], environment: { MODE: 'new' } },
      newMember: (node) => ({ environment: { MODE: `join ${node}` } }),
    },
    true,
  ) as ContainerChanges;
  const mounts = [
    { from: 'bin', to: '/app' },
    { from: 'conf', to: '/etc/store' },
  ];
  const first = { image: 'store:1', ports: [80], environment: { LEVEL: '1' }, mounts };
  expect(changedContainer(first, changes, ['newMember', 'upgrade'], ['n2', ['n1', 'n2']])).toEqual({
    image: 'store:2',
    ports: [80],
    environment: { LEVEL: '1', MODE: 'join n2' },
    mounts: [mounts[1], { from: 'next', to: '/app/' }],
  });
});

it.each([
  [{ upgrade: { image: 'store:2' } }, false, 'Only the search uses `upgrade`'],
  [{ toleratesRollback: true }, true, 'needs `upgrade`'],
  [{ upgrade: {} }, true, '`upgrade` changes nothing'],
  [{ upgrade: 'store:2' }, true, 'needs settings of a container'],
  [{ upgrade: { ports: [81] } }, true, '`ports`'],
  [{ upgrade: { mounts: [{ from: 'a', to: '/a', writable: true }] } }, true, '`writable`'],
])('refuses %j', (service, isSearched, message) => {
  expect(() => containerChangesOf(service as never, isSearched)?.of('upgrade', 'n1', ['n1'])).toThrow(message);
});

/** Bugs in the `cache` mechanism that the suite once missed. Clients now see each of them. */
import { type Bug, oneEdit } from '../bug.ts';

export const cache: readonly Bug[] = [
  oneEdit(
    'lease-ids-restart',
    'Lease ids start at 0 in every process, so a fill from before a restart is accepted after a write.',
    {
      file: 'server.ts',
      from: 'random.int(1, 2 ** 30)',
      to: '0',
    },
  ),
  oneEdit('write-acked-before-remove', 'A write is acknowledged before the cache has dropped the old value.', {
    file: 'front.ts',
    from: "else ask(cacheOf(key), 'remove', key, {}, () => answer(true));",
    to: "else { ask(cacheOf(key), 'remove', key, {}, () => {}); answer(true); }",
  }),
  oneEdit('sketch-never-ages', 'Request counts are never halved, so formerly popular keys keep new ones out.', {
    file: 'lru.ts',
    from: 'if (++uses % agesAfter === 0)',
    to: 'if (uses % agesAfter === 1)',
  }),
  oneEdit(
    'visible-before-sync',
    'The store serves a value before it is synced, so a power failure can undo a value that was read.',
    {
      file: 'store.ts',
      from: '      journal?.append(record, () => {\n        keep(record);',
      to: '      keep(record); journal?.append(record, () => {',
    },
  ),
];

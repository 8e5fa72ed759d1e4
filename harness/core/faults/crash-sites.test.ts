import { expect, it } from 'vitest';
import { createSiteNamer } from './crash-sites.ts';

it.each([
  ['wal/0000000000000001-00000000000000af.wal', 'wal/#.wal'],
  ['version-2/currentEpoch.tmp', 'version-#/currentEpoch.tmp'],
  ['MANIFEST-000004', 'MANIFEST-#'],
  ['db.tmp.xKqPzA', 'db.tmp.#'],
  ['3f2b8c1e-dead-4c1a-9b7e-0a1b2c3d4e5f/data', '#/data'],
])('names the file %s as %s', (path, pattern) => {
  expect(createSiteNamer(true)('create', path)?.name).toBe(`create of ${pattern}`);
});

it('tells calls apart by the previous call on the same file', () => {
  const nameSite = createSiteNamer(true);
  nameSite('sync', '1.log');
  nameSite('create', '2.log');
  expect(nameSite('write', '1.log')?.name).toBe('write of #.log after sync');
  expect(nameSite('write', '2.log')?.name).toBe('write of #.log after create');
});

it('takes a write for the first one only if it has seen the start', () => {
  expect(createSiteNamer(true)('write', 'log')?.name).toBe('write of log');
  expect(createSiteNamer(false)('write', 'log')).toBeUndefined();
});

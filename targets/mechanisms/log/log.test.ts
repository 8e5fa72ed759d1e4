import { expect, test } from 'vitest';
import { slowDisk } from '../parts/environment.fixture.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { reference } from './log.ts';
import { log } from './patterns.ts';
import { openLog } from './segments.ts';

provePatterns(log, [1, 2, 3]);

test('a retry is deduplicated after a restart even if its segment has been removed', () => {
  const { disk, sync } = slowDisk(undefined, { overwrites: true });
  const open = () => openLog(disk, 'k0', { ...reference, segmentRecords: 2, retainRecords: 2 }, () => {});
  const offsets: number[] = [];
  const before = open();
  before.append(['first', 'patient', 1], (offset) => offsets.push(offset));
  for (const number of [1, 2, 3, 4]) before.append(['other', 'busy', number], () => {});
  sync();
  expect(disk.list()).not.toContain('k0-000000');
  open().append(['first', 'patient', 1], (offset) => offsets.push(offset));
  sync();
  expect(offsets).toEqual([0, 0]);
});

test('a retry is deduplicated even if a power failure has undone the removal of an older segment', () => {
  const { disk, sync, files } = slowDisk(undefined, { overwrites: true });
  const open = () => openLog(disk, 'k0', { ...reference, segmentRecords: 1, retainRecords: 1 }, () => {});
  const before = open();
  before.append(['first', 'patient', 1], () => {});
  const oldest = files.get('k0-000000') as Uint8Array;
  before.append(['second', 'patient', 2], () => {});
  before.append(['other', 'busy', 1], () => {});
  sync();
  expect(disk.list()).not.toContain('k0-000001');
  files.set('k0-000000', oldest);
  const offsets: number[] = [];
  open().append(['second', 'patient', 2], (offset) => offsets.push(offset));
  sync();
  expect(offsets).toEqual([1]);
});

test('a key does not recover the segments of another key that begins with its name', () => {
  const { disk, sync } = slowDisk(undefined, { overwrites: true });
  const open = (key: string) => openLog(disk, key, reference, () => {});
  open('orders-1').append(['first', 'producer', 1], () => {});
  sync();
  const offsets: number[] = [];
  open('orders').append(['second', 'producer', 2], (offset) => offsets.push(offset));
  sync();
  expect(offsets).toEqual([0]);
});

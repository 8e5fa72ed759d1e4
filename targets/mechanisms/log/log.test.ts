import { expect, test } from 'vitest';
import { historyOf, ok } from '../../../checkers/lib/history.fixture.ts';
import { slowDisk } from '../parts/environment.fixture.ts';
import { provePatterns } from '../testing/prove-patterns.ts';
import { commits } from './checkers/commits.ts';
import { reference } from './log.ts';
import { log } from './patterns.ts';
import { openLog } from './segments.ts';

provePatterns(log, [1, 2, 3]);

test('a consumer must start at the last commit or at a concurrent one', () => {
  const done = [
    ok('commit', null, { k0: 3 }, 0, 1),
    ok('commit', null, { k0: 5 }, 2, 3),
    ok('commit', null, { k0: 7 }, 4, 9),
  ];
  const verdictAt = (k0: number) =>
    commits.check(historyOf({ operations: [...done, ok('assign', ['k0'], { k0 }, 5, 6)] })).valid;
  expect([0, 3, 5, 7].map(verdictAt)).toEqual(['invalid', 'invalid', 'valid', 'valid']);
});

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

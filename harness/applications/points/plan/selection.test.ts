import { expect, test } from 'vitest';
import type { CrashPoint } from './crash-points.ts';
import { pointsNamed } from './selection.ts';

const points = [
  ['pay/api/hold/ledger:a.B/Book', 'grpc'],
  ['pay/api/kill-before/ledger:a.B/Book', 'grpc'],
  ['pay/api/kill-after/ledger:a.B/Book', 'grpc'],
  ['pay/api/hold/db:COMMIT', 'postgres'],
  ['pay/api/hold/cache:exchange', 'tcp'],
].map(([id = '', protocol]) => ({ id, fault: id.split('/')[2], examples: [{ protocol }] }) as unknown as CrashPoint);

test.each([
  ['pay/api/hold/ledger:exchange', [0]],
  ['pay/api/kill-before/ledger:exchange#3', [1, 2]],
  ['pay/api/hold/cache:exchange', [4]],
  ['pay/worker/hold/ledger:exchange', []],
  ['pay/api/hold/cache:exchange#2', []],
  ['pay/api/hold/ledger:other', []],
])('%s stands for the points %j', (id, expected) => {
  expect(pointsNamed(id, points).map((point) => points.indexOf(point))).toEqual(expected);
});

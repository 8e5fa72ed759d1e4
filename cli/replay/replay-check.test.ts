import { expect, test } from 'vitest';
import { currentRelease } from '../../harness/core/model/release.ts';
import type { History } from '../../harness/core/model/types.ts';
import { createReplayCheck, type ReplayCheck, type ReplayCheckOptions } from './replay-check.ts';

test.each([
  [false, 'the stored history was cut short'],
  [true, "the application's code"],
])('a replay that goes on longer than a history with complete: %s says "%s"', (complete, cause) => {
  const header = { programs: true, release: currentRelease };
  const stored = { header, operations: [], events: [], endedAt: 1, complete } as unknown as History;
  const options = { origin: { target: {} }, stored, isChanged: false, log() {} } as unknown as ReplayCheckOptions;
  const run = { history: { ...stored, endedAt: 2, complete: true } } as Parameters<ReplayCheck['end']>[0];
  expect(createReplayCheck(options).end(run)).toEqual([expect.stringContaining(cause)]);
});

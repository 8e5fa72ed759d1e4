import { expect, it } from 'vitest';
import { linearizable } from '#checkers/consistency/linearizable';
import { historyOf } from '#checkers/lib/history.fixture';
import { withDistinctTimes } from './distinct-times.ts';
import { createRecorder } from './history.ts';

it.each([
  ['after', 'invalid'],
  ['before', 'valid'],
])('a stale read that starts %s a write returns, in the same nanosecond, is %s', (when, verdict) => {
  const recorder = withDistinctTimes(createRecorder(historyOf({}).header));
  const done = { type: 'ok', output: null } as const;
  const write = recorder.invoke({ action: 'write', input: 1 }, 0, 'n1', 0, 'main');
  if (when === 'after') recorder.complete(write, done, 100);
  const read = recorder.invoke({ action: 'read', input: null }, 1, 'n2', 100, 'main');
  if (when === 'before') recorder.complete(write, done, 100);
  recorder.complete(read, done, 200);
  expect(linearizable({ model: 'cas-register' }).check(recorder.end(200)).valid).toBe(verdict);
});

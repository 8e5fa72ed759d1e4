import { expect, test } from 'vitest';
import type { Completion } from '#harness/core/model/types';
import { statusOf, wasDeclined } from './completions.ts';

test.each<[Completion, number | undefined, boolean]>([
  [{ type: 'fail', error: 'other words', notes: { status: 429 } }, 429, false],
  [{ type: 'fail', error: 'other words', notes: { declined: true } }, undefined, true],
  [{ type: 'fail', error: 'HTTP 429 Too many requests' }, 429, false],
  [{ type: 'fail', error: '`delete` returned false' }, undefined, true],
  [{ type: 'info', error: 'HTTP 500 `unlink` returned false' }, 500, false],
])('reads the notes, or the words of an old history: %j', (completion, status, isDeclined) => {
  expect([statusOf(completion), wasDeclined(completion)]).toEqual([status, isDeclined]);
});

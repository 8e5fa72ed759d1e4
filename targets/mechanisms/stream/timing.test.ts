import { expect, test } from 'vitest';
import { follows, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { checkpoints, watermarks } from './checkers/timing.ts';

test('a window must be emitted soon after the watermark passes it, and not before', () => {
  const operations = Array.from({ length: 30 }, (_, index) => ok('event', null, null, index * 100, index * 100 + 1));
  const outcomeAt = (at: number) =>
    outcomeOf(watermarks, {
      operations,
      events: [note('k1', 'first result', { start: 0, end: 500 }, at)],
      header: { variant: { latenessMs: 200 } },
    });
  expect([outcomeAt(600), outcomeAt(800), outcomeAt(2000)]).toEqual(['untimely-window', 'valid', 'untimely-window']);
});

test('a restarted processor must resume from a recent checkpoint', () => {
  const outcomeAt = (offset: number) =>
    outcomeOf(checkpoints, {
      observations: [follows('p1', 10, { stream_offset: 500 })],
      events: [note('p1', 'restored', { offset }, 20)],
      header: { variant: { checkpointEvery: 10, fetch: 20 } },
    });
  expect([outcomeAt(400), outcomeAt(0)]).toEqual(['valid', 'checkpoint-too-old']);
});

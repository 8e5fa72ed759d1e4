import { expect, test } from 'vitest';
import { follows, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { outcomeOf } from '../testing/outcome.ts';
import { checkpoints, watermarks } from './checkers/timely.ts';

test('a window is given out when the watermark has passed it, and soon', () => {
  const operations = Array.from({ length: 30 }, (_, place) => ok('event', null, null, place * 100, place * 100 + 1));
  const of = (at: number) =>
    outcomeOf(watermarks, {
      operations,
      events: [note('k1', 'first result', { start: 0, end: 500 }, at)],
      header: { variant: { latenessMs: 200 } },
    });
  expect([of(600), of(800), of(2000)]).toEqual(['untimely-window', 'valid', 'untimely-window']);
});

test('a restarted processor goes on from one of its last checkpoints', () => {
  const of = (offset: number) =>
    outcomeOf(checkpoints, {
      observations: [follows('p1', 10, { stream_offset: 500 })],
      events: [note('p1', 'restored', { offset }, 20)],
      header: { variant: { checkpointEvery: 10, fetch: 20 } },
    });
  expect([of(400), of(0)]).toEqual(['valid', 'checkpoint-too-old']);
});

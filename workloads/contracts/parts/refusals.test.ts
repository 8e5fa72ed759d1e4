import { expect, test } from 'vitest';
import { event, fault, historyOf } from '#checkers/lib/history.fixture';
import { refusingNodes } from './recovery.ts';

const cut = fault('power', ['n2'], 100, 200, { struck: [{ took: true, how: '', isPartial: true }] });

test.each([
  ['exits, and stays down', 300, [], ['n2']],
  ['exits, and is up later without serving anything', 300, [20e9], []],
  ['exits long after the cut', 20_000, [], []],
])('after a power cut that tore a write, a follower %s', (_, exitsAtMs, seenAt, refusing) => {
  const history = historyOf({ faults: [cut], events: [event('n2', 'crashed', exitsAtMs)] });
  const observations = seenAt.map((at) => ({ at, node: 'n2', state: {}, metrics: {} }));
  expect(refusingNodes({ ...history, observations }, {})).toEqual(refusing);
});

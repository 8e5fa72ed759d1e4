import { expect, test } from 'vitest';
import { event, fault, historyOf } from '#checkers/lib/history.fixture';
import { refusingNodes } from './recovery.ts';

const cut = fault('power', ['n1', 'n2'], 100, 200, { struck: [{ took: true, how: '', partlyLostAt: ['n2'] }] });

test.each([
  ['exits, and stays down', 300, [], ['n2']],
  ['exits, and is up later without serving anything', 300, [20e9], []],
  ['exits long after the cut', 20_000, [], []],
])('after a power cut that tore a write, a follower %s', (_, exitsAtMs, seenAt, refusing) => {
  const history = historyOf({ faults: [cut], events: [event('n2', 'crashed', exitsAtMs)] });
  const observations = seenAt.map((at) => ({ at, node: 'n2', state: {}, metrics: {} }));
  expect(refusingNodes({ ...history, observations }, {})).toEqual(refusing);
});

test('a node whose own disk is whole may not refuse, although the same power cut tore a write elsewhere', () => {
  const history = historyOf({ faults: [cut], events: [event('n1', 'crashed', 300)] });
  expect(refusingNodes(history, {})).toEqual([]);
});

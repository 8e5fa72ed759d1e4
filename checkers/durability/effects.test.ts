import { expect, test } from 'vitest';
import { historyOf, info, ok } from '../lib/history.fixture.ts';
import { effects } from './effects.ts';

const publish = (id: number, from: number, to: number) => ok('publish', id, null, from, to, { key: 'k0' });
const done = (...ids: readonly number[]) =>
  ok(
    'effects',
    null,
    ids.map((id) => ['k0', id]),
    90,
    91,
    { phase: 'final' },
  );

test.each([
  [undefined, [publish(1, 0, 1), publish(2, 2, 3), done(1, 2)]],
  ['lost-event', [publish(1, 0, 1), publish(2, 2, 3), done(2)]],
  ['duplicate-effect', [publish(1, 0, 1), publish(2, 2, 3), done(1, 2, 2)]],
  ['reordered-events', [publish(1, 0, 1), publish(2, 2, 3), done(2, 1)]],
  [undefined, [publish(1, 0, 5), publish(2, 2, 3), done(2, 1)]],
  [undefined, [publish(1, 0, 1), info('publish', 2, 2, 3, { key: 'k0' }), done(1)]],
  [undefined, [publish(1, 0, 1), info('publish', 2, 2, 3, { key: 'k0' }), done(1, 2)]],
] as const)('%s in %j', (anomaly, operations) => {
  expect(effects().check(historyOf({ operations })).anomalies[0]?.name).toBe(anomaly);
});

test('is unknown if the effects were not read', () => {
  expect(effects().check(historyOf({ operations: [publish(1, 0, 1)] })).valid).toBe('unknown');
});

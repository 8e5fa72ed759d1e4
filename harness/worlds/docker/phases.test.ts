import { expect, test } from 'vitest';
import { seconds } from '../../core/model/define.ts';
import { createPhases } from './phases.ts';

test('phases of one name add up, short ones are left out, and the slowest container comes first', () => {
  const times = [5, 5.01, 6, 16, 17].map(seconds);
  const phases = createPhases(() => times.shift() ?? 0);
  phases.ready('db', seconds(3));
  phases.ready('queue', seconds(9));
  // The run waits for it again, after the services that depend on it.
  phases.ready('db', seconds(10));
  for (const name of ['images', 'fault agent', 'services', 'fault agent']) phases.end(name);
  expect(phases.describe()).toBe('12.0 s: fault agent 2.0 s, services 10.0 s (queue 9.0 s, db 3.0 s)');
});

import { expect, test } from 'vitest';
import { shrink } from '#harness/loop/shrink/shrink';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import type { Flaw } from '../../catalogue/flaws.ts';
import { testOf } from '../../catalogue/tests.ts';
import { nemeses, workloads } from '../../catalogue.ts';
import { events } from './patterns.ts';

test('shrinking keeps the fault, although removing the final read would also make events look lost', async () => {
  const [pattern] = events.patterns;
  const flaw = pattern.flaws.find(({ name }) => name === 'no-replay') as Flaw;
  const options = {
    ...runConfigOf({ target: events, pattern, test: testOf(flaw, 'buggy') }, 'sim', {}),
    registries: { workloads, nemeses },
  };
  const { history } = await runOnce({ ...options, seed: 1 });
  const shrunk = await shrink({ ...options, history, anomaly: 'lost-event' });
  expect(shrunk?.seeded.schedule.map(({ nemesis }) => nemesis)).toEqual(['wipe']);
  expect(shrunk?.seeded.script.operations.length).toBeLessThan(5);
});

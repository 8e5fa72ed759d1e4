/** A workload's old keys are read after each round, before a restart can repair them. */
import { expect, it } from 'vitest';
import { hook, killOfAll, roundOf, runOf, storeWith } from './store.fixture.ts';

const load = { ...roundOf([8000, 'all', { do: 'silence' }]), rate: 100 };
const pause = roundOf([100, 'all', { do: 'silence' }]);
const compaction = roundOf([100, 'any', { do: 'call-each' }]);
const rounds = [load, pause, pause, compaction, killOfAll];

function trialWith(does: string, seed: number) {
  const changes = { hooks: { compact: hook('compact') }, scenario: { recoverWithin: '5s', rate: 100 } };
  return runOf(storeWith([{ on: 'compact', does }], changes), 'generated', { rounds, isTrial: true }, seed);
}

it.each([1, 2, 3])('a hook that hides the first key until a restart fails on seed %i', async (seed) => {
  const { verdicts } = await trialWith('hides its first key until a restart', seed);
  expect(verdicts.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))).toContain('stale-read');
});

it('a hook that does no harm passes', async () => {
  expect((await trialWith('pads', 1)).valid).toBe('valid');
});

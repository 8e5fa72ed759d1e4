import { describe, expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import type { Json } from '#harness/core/model/types';
import { createRecording, givenOf, seeds } from '../parts/stores.fixture.ts';
import { model } from './model.ts';
import type { Promises, Transfer } from './options.ts';

const transferOf = (amount: number): Transfer => ({ from: 'a0', to: 'a20', amount });
const paid = (amount: number): Json => ({ a0: -amount, a20: amount });
const modelOf = (loses: Promises['loses']) => model(givenOf<Promises>({ survives: 'power-loss', loses }));

/** @param finalState what the last crash leaves of the amount that was paid and saved */
function problemsOf(seed: number, loses: Promises['loses'], finalState: (amount: number) => Json): string[] {
  const run = createRecording(seed);
  const { random } = run;
  let [state, saved] = [0, 0];
  run.alone('read', null, paid(0));
  for (let step = 0; step < 150; step++) {
    const amount = random.int(1, 9);
    run.attempt('transfer', transferOf(amount), (isAcknowledged) => {
      state += amount;
      if (loses === 'nothing' && isAcknowledged) saved = state;
      return null;
    });
    if (random.chance(0.3)) run.done('read', null, paid(state));
    if (random.chance(0.1)) {
      saved = state;
      if (typeof loses !== 'number') run.hook('snapshot');
    }
    if (random.chance(0.05)) {
      const nemesis = random.pick(['kill', 'stop', 'power', 'torn-write']);
      // A log that is not yet synced survives a kill or a stop.
      if (!['kill', 'stop'].includes(nemesis) || loses !== 'nothing') state = saved;
      run.crash(nemesis);
      run.alone('read', null, paid(state));
    }
  }
  run.wait();
  run.hook('snapshot');
  run.crash('power');
  run.alone('read', null, paid(state));
  run.alone('transfer', transferOf(1));
  run.hook('snapshot');
  run.crash('power');
  run.alone('read', null, finalState(state + 1));
  return run.problems(modelOf(loses));
}

it('fails its opening example', () => {
  const run = createRecording(1);
  run.alone('read', null, paid(0));
  run.alone('transfer', transferOf(1));
  run.hook('snapshot');
  run.crash('kill');
  run.alone('read', null, paid(0));
  expect(run.problems(modelOf('since-snapshot'))).toEqual(['lost-write']);
});

describe.each(['nothing', 'since-snapshot', seconds(1)] as const)('a store that loses %s', (loses) => {
  it('passes', () => {
    for (const seed of seeds) expect(problemsOf(seed, loses, paid), `seed ${seed}`).toEqual([]);
  });

  it.each<[string, (amount: number) => Json]>([
    ['lost-write', (amount) => paid(amount - 1)],
    ['wrong-balance', (amount) => paid(2 * amount)],
    ['wrong-total', (amount) => ({ a0: -amount, a20: amount + 1 })],
  ])('fails with %s', (anomaly, finalState) => {
    for (const seed of seeds) expect(problemsOf(seed, loses, finalState), `seed ${seed}`).toContain(anomaly);
  });
});

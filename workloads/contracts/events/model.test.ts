import { describe, expect, it } from 'vitest';
import { historyOf, names, ok } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import { countUpTo, createNames, namesIn } from '../parts/dependency/keys.ts';
import { createRecording, givenOf, seeds } from '../parts/stores.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

type Delivery = Promises['delivery'];

const modelOf = (delivery: Delivery) =>
  model(
    givenOf<Promises>(
      { consumers: ['n1'], delivery, deliversWithin: seconds(1), survives: 'kill', ordered: true },
      'effects',
    ),
  );

/** A consumer that commits its position before, with or after its effects. @param corrupt changes the effects of two last events */
function problemsOf(seed: number, delivery: Delivery, corrupt = (ids: string[]) => ids): string[] {
  const run = createRecording(seed);
  const { random } = run;
  const newId = createNames('event');
  const queue: string[] = [];
  const effects: string[] = [];
  for (let step = 0; step < 100; step++) {
    const id = newId();
    run.attempt('publish', id, () => queue.push(id), random.pick(['k1', 'k2']));
    if (random.chance(0.3)) effects.push(...queue.splice(0, 5));
    if (random.chance(0.05)) {
      if (delivery === 'at-most-once') queue.shift();
      if (delivery === 'at-least-once') queue.unshift(...effects.slice(-3));
      run.crash('kill');
    }
    if (step % 25 === 0) run.done('effects', null, effects);
  }
  const last = [newId(), newId()];
  for (const id of last) run.alone('publish', id);
  effects.push(...queue, ...corrupt(last));
  run.alone('effects', null, effects);
  run.wait(100_000);
  run.alone('effects', null, effects);
  return run.problems(modelOf(delivery));
}

it('fails its opening example', () => {
  const run = createRecording(1);
  run.alone('publish', 'event0001');
  run.alone('publish', 'event0002');
  run.alone('effects', null, ['event0002']);
  run.wait(60_000);
  run.alone('effects', null, ['event0002']);
  expect(run.problems(modelOf('at-least-once'))).toEqual(['lost-event']);
});

describe.each(['at-most-once', 'at-least-once', 'exactly-once'] as const)('a consumer that delivers %s', (delivery) => {
  it.each<[string, string[], (ids: string[]) => string[]]>([
    ['sound effects', [], (ids) => ids],
    ['a loss', delivery === 'at-most-once' ? [] : ['lost-event'], (ids) => ids.slice(1)],
    ['a repeat', delivery === 'at-least-once' ? [] : ['duplicate-effect'], (ids) => [...ids, ...ids]],
    ['a swap', ['reordered-events'], (ids) => ids.toReversed()],
  ])('with %s has the anomalies %j', (_, anomalies, corrupt) => {
    for (const seed of seeds) expect(problemsOf(seed, delivery, corrupt), `seed ${seed}`).toEqual(anomalies);
  });
});

it('orders an event that is published in the instant in which the last one is acknowledged', () => {
  const operations = [
    ok('publish', 'a', null, 0, 1),
    ok('publish', 'b', null, 1, 2),
    ok('effects', null, ['b', 'a'], 2, 3),
  ];
  const verdicts = modelOf('exactly-once').map((rule) => rule.check(historyOf({ operations })));
  expect(verdicts.flatMap(names)).toEqual(['reordered-events']);
});

it('reports a repeat that a replay has since discarded', () => {
  const run = createRecording(1);
  run.alone('publish', 'a');
  run.alone('effects', null, ['a', 'a']);
  run.hook('replay');
  run.alone('effects', null, ['a']);
  expect(run.problems(modelOf('exactly-once'))).toEqual(['duplicate-effect']);
});

it('tells more than 9,999 events apart', () => {
  const ids = Array.from({ length: 12_000 }, createNames('event'));
  expect(namesIn('event', ids.join('1'))).toEqual(ids);
  expect(countUpTo(ids.at(-1) ?? '')).toBe(12_000);
});

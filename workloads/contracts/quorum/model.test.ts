import { expect, it } from 'vitest';
import { type Draft, fail, fault, type historyOf, info, note, ok } from '#checkers/lib/history.fixture';
import { seconds } from '#harness/core/model/define';
import { hookOutcomeNote } from '#harness/core/model/steps';
import type { Fault, Json } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import { answerAt, givenOf, problemsOf, seeds, threeNodes, trafficOf, writeAt } from '../parts/rows/rows.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';
import { inPlaceNote } from './rules/sides.ts';

const promises: Promises = {
  replicas: 3,
  readQuorum: 2,
  writeQuorum: 2,
  consistency: 'read-after-write',
  survives: 'kill',
};
const check = (parts: Parameters<typeof historyOf>[0], more: Partial<Promises> = {}): string[] =>
  problemsOf(model(givenOf({ ...promises, ...more })), parts);
const cutOff = (node: string, from: number, until: number): Fault =>
  fault('partition', [node], from, until, { options: { side: [node] } });
const copiesAt = (at: number, ...values: Json[]): Draft[] =>
  values.map((value, position) => answerAt(at, 'readCopy', value, threeNodes[position]));

it('fails the history that opens the model', () => {
  expect(check({ operations: [writeAt(10, 1)], faults: [cutOff('n1', 0, 20)] })).toEqual(['no-quorum']);
});

it.each(['eventual', 'read-after-write', 'linearizable'] as const)(
  'passes a store that is %s, until any of its rounds is corrupted',
  (consistency) => {
    const more = { consistency, repairedWithin: seconds(0.5), availableWithin: seconds(1) };
    const lag = consistency === 'eventual' ? 200 : 0;
    for (const seed of seeds) {
      const random = createRandom(seed);
      const faults = threeNodes.map((node, round) => cutOff(node, 3000 * round, 3000 * round + 1010));
      const operations = threeNodes.flatMap((node, round) => {
        const from = 3000 * round;
        const side = threeNodes.filter((other) => other !== node);
        return [
          ...trafficOf(random, { from, writers: side, readers: side, lag, deletes: true }),
          answerAt(from + 1100, 'readCopy', null, node),
          ...copiesAt(from + 2000, from + 1000, from + 1000, from + 1000),
        ];
      });
      const adding = (...others: Draft[]) => check({ faults, operations: [...operations, ...others] }, more);
      const from = random.pick([0, 3000, 6000]);
      expect(adding(), `seed ${seed}`).toEqual([]);
      expect(adding(answerAt(from + 2900, 'readCopy', from))).toEqual(['not-converged']);
      expect(adding(answerAt(from + 1100, 'read', from))).toEqual(lag > 0 ? [] : ['stale-read']);
      expect(adding(answerAt(from + 1100, 'read', -1))).toContain('unexpected-value');
    }
  },
);

it('lets a partial write come and go, and a read need fewer nodes than a write', () => {
  const operations = [
    writeAt(0, 1),
    info('write', 2, 10, 11, { key: 'k' }),
    answerAt(20, 'read', 2),
    answerAt(30, 'read', 1),
  ];
  expect(check({ operations, faults: [cutOff('n1', 5, 40)] }, { readQuorum: 1 })).toEqual([]);
});

it('on containers, counts a partition only while it is in place', () => {
  const events = [100, 200].map((at) => note('n1', inPlaceNote, ['n1'], at));
  const writing = (at: number) =>
    check({
      header: { world: 'docker' },
      events,
      faults: [cutOff('n1', 0, 300)],
      operations: [writeAt(at, 1)],
    });
  expect([50, 150, 250].map(writing)).toEqual([[], ['no-quorum'], []]);
});

it('fails a side with enough replicas that keeps refusing a key', () => {
  const refusing = (node: string, ...times: number[]) =>
    check(
      {
        faults: [cutOff('n1', 0, 5000)],
        operations: times.map((at) => fail('read', null, at, at + 1, { key: 'k', node })),
      },
      { availableWithin: seconds(1) },
    );
  expect([refusing('n2', 10, 2000), refusing('n2', 2000), refusing('n1', 10, 2000)]).toEqual([['unavailable'], [], []]);
});

it('finds a lost member of a set', () => {
  expect(check({ operations: [ok('add', 1, null, 0, 1, { key: 'k' }), answerAt(1, 'members', [])] })).toEqual([
    'lost-write',
  ]);
});

it('lets either concurrent write win, but the same one on each replica', () => {
  const ending = (...values: Json[]) =>
    check(
      { operations: [writeAt(0, 1), writeAt(0, 2), ...copiesAt(2000, ...values)] },
      { replicas: 2, repairedWithin: seconds(0.5) },
    );
  expect([ending(1, null, 1), ending(1, null, 2)]).toEqual([[], ['not-converged']]);
});

it('gives `repair` two rounds', () => {
  function repairing(nodes: readonly string[]): string[] {
    const faults = nodes.map((node, call) =>
      fault('hook', [node], 10 * call + 10, 10 * call + 11, { options: { action: 'repair' } }),
    );
    const events = nodes.map((node, call) =>
      note(node, hookOutcomeNote, { action: 'repair', type: 'ok' }, 10 * call + 11),
    );
    return check({ faults, events, operations: [writeAt(0, 1), ...copiesAt(100, 1, 1, null)] });
  }
  expect([repairing(threeNodes), repairing([...threeNodes, ...threeNodes])]).toEqual([[], ['not-converged']]);
});

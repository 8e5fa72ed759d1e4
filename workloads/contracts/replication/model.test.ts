import { describe, expect, it } from 'vitest';
import { type Draft, fault, historyOf, info, note, ok } from '#checkers/lib/history.fixture';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Json } from '#harness/core/model/types';
import { episodeNote } from '#harness/core/search/round';
import { createRandom } from '#harness/core/util/random';
import { answerAt, givenOf, problemsOf, seeds, threeNodes, trafficOf, writeAt } from '../parts/rows/rows.fixture.ts';
import { model } from './model.ts';
import type { Promises } from './options.ts';

const promises: Promises = { catchUpWithin: seconds(1), maxLoss: 'unbounded' };
const check = (parts: Parameters<typeof historyOf>[0], more: Partial<Promises> = {}): string[] =>
  problemsOf(model(givenOf({ ...promises, ...more })), parts);
const rolesAt = (at: number, primary: string): Draft[] =>
  threeNodes.map((node) => answerAt(at, 'isPrimary', node === primary, node));
const copiesAt = (at: number, value: Json): Draft[] => threeNodes.map((node) => answerAt(at, 'readCopy', value, node));

it('fails the history that opens the model', () => {
  const operations = [
    ...rolesAt(0, 'n1'),
    writeAt(10, 1),
    ...copiesAt(20, 1),
    ...rolesAt(40, 'n2'),
    answerAt(2000, 'read', null, 'n2'),
  ];
  expect(check({ operations, faults: [fault('kill', ['n1'], 30, 3000)] })).toEqual(['lost-write']);
});

it.each([
  ['synchronous', 0],
  ['asynchronous', 200],
])('passes three %s failovers, until any of them is corrupted', (_, lag) => {
  const more = { maxLoss: milliseconds(lag), maxStaleness: milliseconds(lag), fenced: true };
  const successorOf = (round: number): string => threeNodes[(round + 1) % 3] as string;
  for (const seed of seeds) {
    const random = createRandom(seed);
    const faults = threeNodes.map((node, round) =>
      fault('partition', [node], 10_000 * round + 1100, 10_000 * round + 2000),
    );
    const operations = threeNodes.flatMap((primary, round) => {
      const from = 10_000 * round;
      const node = successorOf(round);
      return [
        ...rolesAt(from, primary),
        ...trafficOf(random, { from, writers: [primary], readers: threeNodes, read: 'readCopy', lag, deletes: true }),
        ...(lag > 0 ? [writeAt(from + 1150, from + 1150, primary)] : []),
        ...[node, primary].map((claiming) => answerAt(from + 1500, 'isPrimary', true, claiming)),
        ok('write', from + 1600, null, from + 1600, from + 1601, { key: 'other', node }),
        ok('read', null, from + 1600, from + 2100, from + 2101, { key: 'other', node }),
        ...copiesAt(from + 2500, from + 1000),
        ...[2100, 6000].map((at) => answerAt(from + at, 'read', from + 1000, node)),
      ];
    });
    const adding = (...others: Draft[]) => check({ faults, operations: [...operations, ...others] }, more);
    const round = random.int(0, 2);
    const from = 10_000 * round;
    expect(adding(), `seed ${seed}`).toEqual([]);
    expect(adding(writeAt(from + 1800, -1, threeNodes[round]))).toContain('two-primaries');
    expect(adding(answerAt(from + 5900, 'readCopy', from))).toContain('not-converged');
    expect(adding(writeAt(from + 4500, -1, successorOf(round)))).toEqual(['lost-write']);
  }
});

it('lets no switchover lose a write, however many there are', () => {
  const faults = [100, 10_000].map((at, call) =>
    fault('hook', [`n${call + 1}`], at, at + 10, { options: { action: 'switchover' } }),
  );
  const operations = [
    ...rolesAt(0, 'n1'),
    ...rolesAt(200, 'n2'),
    writeAt(9990, 1, 'n2'),
    ...rolesAt(10_100, 'n3'),
    answerAt(12_000, 'read', null, 'n3'),
  ];
  expect(check({ operations, faults })).toEqual(['lost-write']);
});

describe('a primary that loses the writes of 2 s', () => {
  const partsWith = (successor: string) => ({
    faults: [fault('kill', ['n1'], 2500, 3000)],
    operations: [
      ...rolesAt(0, 'n1'),
      writeAt(400, 1),
      writeAt(2400, 2),
      ...rolesAt(4000, successor),
      answerAt(9000, 'read', null, successor),
    ],
  });
  const slow = { catchUpWithin: seconds(3) };

  it('may exceed a promised time only in a turmoil, in which `none` still holds', () => {
    const events = [note('?', 'turmoil', true, 2499)];
    const brief = { ...slow, maxLoss: seconds(1) };
    expect(check(partsWith('n2'), brief)).toEqual(['lost-write']);
    expect(check({ ...partsWith('n2'), events }, brief)).toEqual([]);
    expect(check({ ...partsWith('n2'), events }, { ...slow, maxLoss: 0 })).toEqual(['lost-write']);
    const ended = [note('?', 'turmoil', true, 10), note('?', 'turmoil', false, 20)];
    expect(check({ ...partsWith('n2'), events: ended }, brief)).toEqual(['lost-write']);
  });

  it.each([
    [true, []],
    [false, ['lost-write']],
  ])('may be at a primary that was replaced long before, if that still claims its role: %s', (claims, expected) => {
    const operations = [
      ...rolesAt(0, 'n1'),
      answerAt(100, 'isPrimary', true, 'n2'),
      answerAt(200, 'isPrimary', claims, 'n1'),
      writeAt(60_000, 1, 'n1'),
      answerAt(70_000, 'read', null, 'n2'),
    ];
    const faults = [fault('kill', threeNodes, 60_010, 61_000)];
    expect(check({ operations, faults }, { ...slow, survives: 'kill' })).toEqual(expected);
  });

  it('breaks `survives` unless a replica took over', () => {
    expect(check(partsWith('n1'), slow)).toEqual([]);
    expect(check(partsWith('n1'), { ...slow, survives: 'kill' })).toEqual(['lost-write']);
    expect(check(partsWith('n2'), { ...slow, survives: 'kill' })).toEqual([]);
  });
});

it.each([
  ['one replica is away', [['n3']], 200, ['unavailable']],
  ['both replicas are away', [['n3'], ['n2']], 200, []],
  ['the primary is cut off', [['n1']], 200, []],
  ['only a few writes are sent', [['n3']], 1000, []],
])('holds `maxWritePause` against writes that fail for 3 s while %s', (_, sides, everyMs, expected) => {
  const failures = Array.from({ length: 3000 / everyMs }, (_, count) =>
    info('write', count + 2, 200 + count * everyMs, 210 + count * everyMs, { key: 'k', node: 'n1' }),
  );
  const parts = {
    faults: sides.map((side, position) => fault('partition', side, 100 + 500 * position, 3500)),
    operations: [...rolesAt(0, 'n1'), writeAt(10, 1), ...failures, writeAt(3600, 100)],
  };
  expect(check(parts, { maxWritePause: seconds(2) })).toEqual(expected);
});

it.each([
  ['has served since', [writeAt(1500, 1, 'proxy')], 3000, ['unavailable']],
  ['has had its time', [], 9000, ['unavailable']],
  ['may still be starting', [], 3000, []],
])(
  'holds `maxWritePause` against a gateway that crashed in the round before, and %s',
  (_, served, length, expected) => {
    const failures = Array.from({ length: length / 200 }, (_, count) =>
      info('write', count + 2, 2100 + count * 200, 2110 + count * 200, { key: 'k', node: 'proxy' }),
    );
    const parts = {
      faults: [fault('power', ['proxy'], 100, 1000), fault('partition', ['n3'], 2000, 2100 + length)],
      events: [50, 1400].map((at) => note('n1', episodeNote, {}, at)),
      operations: [...rolesAt(0, 'n1'), ...served, ...failures],
    };
    expect(check(parts, { maxWritePause: seconds(2), catchUpWithin: seconds(5), members: threeNodes })).toEqual(
      expected,
    );
  },
);

it('calls it a slow failover if no member takes writes long after the primary is back', () => {
  const refused = Array.from({ length: 29 }, (_, turn) =>
    info('write', turn, 1000 * (turn + 1), 1000 * (turn + 1) + 1),
  );
  const operations = [
    ...rolesAt(0, 'n1'),
    writeAt(10, -1),
    answerAt(20, 'read', -1),
    ...refused.map((write) => ({ ...write, key: 'other' })),
    ...rolesAt(30_000, 'n2'),
    // The former primary copies the data from its successor.
    answerAt(30_100, 'readCopy', null),
    answerAt(30_200, 'read', -1, 'n2'),
  ];
  const parts = { operations, faults: [fault('kill', ['n1'], 100, 600)] };
  const rules = model(givenOf({ ...promises, failoverWithin: seconds(15) }));
  const anomalies = rules.flatMap((rule) => rule.check(historyOf(parts)).anomalies);
  expect(anomalies.map(({ name }) => name)).toEqual(['slow-failover']);
});

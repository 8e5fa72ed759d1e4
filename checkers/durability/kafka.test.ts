import { describe, expect, test } from 'vitest';
import type { Json } from '../../harness/core/model/types.ts';
import { type Draft, fail, fault, historyOf, info, names, ok } from '../lib/history.fixture.ts';
import { kafka } from './kafka.ts';

const check = (...operations: readonly Draft[]) => kafka().check(historyOf({ operations }));
const send = (value: number, offset: number, at: number, process = 0): Draft =>
  ok('send', value, offset, at, at + 5, { key: 'a', process });
const poll = (pairs: readonly (readonly [number, number])[], at: number, process = 1): Draft =>
  ok('poll', ['a'], { a: pairs }, at, at + 5, { process });
const scan = (pairs: readonly (readonly [number, number])[], from = 0): Draft =>
  ok('poll', { a: from }, { a: pairs }, 900, 910, { phase: 'final', process: 9 });
const assign = (start: number, at: number, process = 1): Draft =>
  ok('assign', ['a'], { a: start }, at, at + 5, { process });

test('a log that is polled in order to its end is valid', () => {
  const verdict = check(
    send(10, 0, 0),
    send(11, 1, 10),
    poll([[0, 10]], 20),
    poll([[1, 11]], 30),
    scan([
      [0, 10],
      [1, 11],
    ]),
  );
  expect(verdict.valid).toBe('valid');
});

test('offsets may be sparse, and indefinite sends may appear', () => {
  const unsure = info('send', 12, 15, 20, { key: 'a', process: 3 });
  const verdict = check(
    send(10, 0, 0),
    unsure,
    send(11, 7, 30),
    scan([
      [0, 10],
      [4, 12],
      [7, 11],
    ]),
  );
  expect(verdict.valid).toBe('valid');
});

describe('lost writes', () => {
  test('an acknowledged message is lost if only a later one was polled', () => {
    const verdict = check(send(10, 0, 0), send(11, 1, 10), poll([[1, 11]], 20));
    expect(names(verdict)).toEqual(['lost-write']);
  });

  test('the verdict is unknown if no later message was polled', () => {
    expect(check(send(10, 0, 0), send(11, 1, 10), scan([[0, 10]])).valid).toBe('unknown');
  });

  test('the verdict is unknown if nothing was acknowledged', () => {
    expect(check(info('send', 1, 0, 5, { key: 'a' })).valid).toBe('unknown');
  });
});

describe('damaged messages', () => {
  const report = ok(
    'poll',
    { a: 0 },
    {
      a: [
        [0, { damaged: true }],
        [1, 11],
      ],
    },
    900,
    910,
    { phase: 'final', process: 9 },
  );
  const operations = [send(10, 0, 0), send(11, 1, 10), report];
  const damaged = fault('bit-flip', ['n1'], 100, 200, { mayKill: ['disk-rot'], options: { bits: 1 } });

  test('are tolerated after a disk fault', () => {
    expect(kafka().check(historyOf({ operations, faults: [damaged] })).valid).toBe('valid');
  });

  test('are lost without a disk fault, or beyond what it explains', () => {
    expect(names(kafka().check(historyOf({ operations })))).toEqual(['lost-write']);
    const both = ok(
      'poll',
      { a: 0 },
      {
        a: [
          [0, { damaged: true }],
          [1, { damaged: true }],
        ],
      },
      900,
      910,
      { phase: 'final' },
    );
    const verdict = kafka().check(
      historyOf({ operations: [send(10, 0, 0), send(11, 1, 10), both], faults: [damaged] }),
    );
    expect(names(verdict)).toEqual(['lost-write']);
  });
});

describe('offsets and messages', () => {
  test('one offset with two messages', () => {
    const verdict = check(send(10, 0, 0), poll([[0, 11]], 20), send(11, 0, 0, 2));
    expect(names(verdict)).toContain('inconsistent-offsets');
  });

  test('one message at two offsets', () => {
    const verdict = check(
      send(10, 0, 0),
      scan([
        [0, 10],
        [1, 10],
      ]),
    );
    expect(names(verdict)).toEqual(['duplicate-write']);
  });

  test('a message that was never sent, or whose send failed', () => {
    expect(
      names(
        check(
          send(10, 0, 0),
          scan([
            [0, 10],
            [1, 99],
          ]),
        ),
      ),
    ).toEqual(['phantom-read']);
    const refused = fail('send', 11, 10, 15, { key: 'a' });
    expect(
      names(
        check(
          send(10, 0, 0),
          refused,
          scan([
            [0, 10],
            [1, 11],
          ]),
        ),
      ),
    ).toEqual(['aborted-read']);
  });
});

describe('a client', () => {
  const sent = [send(10, 0, 0), send(11, 1, 10), send(12, 2, 20)];
  const all = scan([
    [0, 10],
    [1, 11],
    [2, 12],
  ]);

  test('may not go back between two polls', () => {
    expect(names(check(...sent, poll([[1, 11]], 30), poll([[0, 10]], 40), all))).toEqual(['nonmonotonic-poll']);
  });

  test('may not skip a message between two polls', () => {
    const verdict = check(...sent, poll([[0, 10]], 30), poll([[2, 12]], 40), all);
    expect(names(verdict)).toEqual(['poll-skip']);
    expect(verdict.anomalies[0]).toMatchObject({ keys: ['a'], values: [11] });
  });

  test('may do both after an assign, and is independent of other clients', () => {
    expect(check(...sent, poll([[1, 11]], 30), assign(0, 35), poll([[0, 10]], 40), all).valid).toBe('valid');
    expect(check(...sent, poll([[1, 11]], 30), poll([[0, 10]], 40, 2), all).valid).toBe('valid');
  });

  test('may not go back or skip within one poll', () => {
    expect(
      names(
        check(
          ...sent,
          poll(
            [
              [1, 11],
              [0, 10],
            ],
            30,
          ),
          all,
        ),
      ),
    ).toEqual(['nonmonotonic-poll']);
    expect(
      names(
        check(
          ...sent,
          poll(
            [
              [0, 10],
              [2, 12],
            ],
            30,
          ),
          all,
        ),
      ),
    ).toEqual(['poll-skip']);
  });

  test('must start at the requested offset', () => {
    expect(names(check(...sent, all, scan([[2, 12]], 1)))).toEqual(['poll-skip']);
  });

  test('must get increasing offsets for its sends', () => {
    expect(
      names(
        check(
          send(10, 1, 0),
          send(11, 0, 10),
          scan([
            [0, 11],
            [1, 10],
          ]),
        ),
      ),
    ).toEqual(['nonmonotonic-send']);
  });
});

describe('committed offsets', () => {
  const commit = (offset: number, at: number): Draft => ok('commit', null, { a: offset }, at, at + 5, { process: 1 });
  const sent = [send(10, 0, 0), send(11, 1, 5)];
  const all = scan([
    [0, 10],
    [1, 11],
  ]);

  test('an assign must not start beyond the committed offset', () => {
    expect(names(check(...sent, commit(0, 20), assign(2, 30, 2), all))).toEqual(['invented-commit']);
    expect(check(...sent, commit(1, 20), assign(2, 30, 2), all).valid).toBe('valid');
  });

  test('a commit of unknown outcome may have committed anything', () => {
    expect(check(...sent, info('commit', null, 20, 25), assign(2, 30, 2), all).valid).toBe('valid');
  });
});

describe('retention', () => {
  const gone = (expired: number, pairs: readonly (readonly [number, number])[]): Draft =>
    ok('poll', { a: 0 }, { a: [[expired, { expired: true }], ...pairs] }, 900, 910, { phase: 'final', process: 9 });
  const checkRetaining = (retains: number | undefined, ...operations: readonly Draft[]) =>
    kafka(retains === undefined ? {} : { retains }).check(historyOf({ operations }));
  const sent = [send(10, 0, 0), send(11, 1, 10), send(12, 2, 20)];

  test('may drop old messages if the poll reports them as expired', () => {
    expect(checkRetaining(1, ...sent, gone(1, [[2, 12]])).valid).toBe('valid');
  });

  test('loses messages that had to be retained', () => {
    expect(names(checkRetaining(2, ...sent, gone(1, [[2, 12]])))).toEqual(['lost-write']);
    expect(names(checkRetaining(undefined, ...sent, gone(1, [[2, 12]])))).toEqual(['lost-write']);
  });

  test('may be reported by a poll without messages, and then only the expired ones may be skipped', () => {
    const follow = (at: number, entries: Json) => ok('poll', ['a'], { a: entries }, at, at + 5, { process: 7 });
    const skips = (expired: number) => {
      const polls = [follow(100, [[0, 10]]), follow(110, [[expired, { expired: true }]]), follow(120, [[3, 13]])];
      return names(checkRetaining(1, ...sent, send(13, 3, 30), ...polls)).includes('poll-skip');
    };
    expect([skips(2), skips(1)]).toEqual([false, true]);
  });

  test('causes a skip if the poll does not report it', () => {
    expect(names(checkRetaining(1, ...sent, scan([[2, 12]])))).toContain('poll-skip');
  });
});

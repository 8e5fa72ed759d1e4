/** Imported Kafka, counter and set histories get the verdicts that Jepsen's checkers give them. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Registry } from '../../controller/registry.ts';
import { sampled } from '../../test/testing/sample.ts';
import { type CheckOptions, checkHistory } from './check-history.ts';
import { convertHistory } from './convert-history.ts';
import { parseActionMap } from './map-actions.ts';

const registry = () => Promise.reject<Registry>(new Error('no pattern is named'));
const encode = (text: string) => new TextEncoder().encode(text);

/** Each line is `process type action value`, optionally followed by more EDN fields. */
const edn = (lines: readonly string[]): string =>
  lines.map((line) => line.replace(/^(\S+) (\S+) (\S+) (.*)$/, '{:process $1 :type :$2 :f :$3 :value $4}')).join('\n');

const check = (lines: readonly string[], options: CheckOptions = {}) =>
  checkHistory(encode(edn(lines)), 'x', options, registry);

/** The names of the anomalies, or the verdict if there are none. */
async function outcome(lines: readonly string[], options: CheckOptions = {}): Promise<string> {
  const { verdict, verdicts } = await check(lines, options);
  return verdict === 'invalid' ? [...new Set(verdicts[0]?.anomalies.map(({ name }) => name))].join(' ') : verdict;
}

const op = (process: number, action: string, input: string, output = input, type = 'ok'): string[] => [
  `${process} invoke ${action} ${input}`,
  `${process} ${type} ${action} ${output}`,
];

describe('kafka', () => {
  // The message at offset n of log 1 is 10 + n.
  const send = (offset: number, type = 'ok', process = 0) =>
    op(process, 'send', `[[:send 1 ${10 + offset}]]`, `[[:send 1 [${offset} ${10 + offset}]]]`, type);
  const polled = (offsets: readonly number[]) =>
    `[[:poll {1 [${offsets.map((at) => `[${at} ${10 + at}]`).join(' ')}]}]]`;
  const poll = (process: number, offsets: readonly number[], type = 'ok', extra = '') =>
    op(process, 'poll', '[[:poll]]', `${polled(offsets)} ${extra}`, type);
  const base = [...send(0), ...send(1), ...send(2), ...poll(9, [0, 1, 2])];
  const seek = op(8, 'assign', '[1] :seek-to-beginning? true');

  const cases: [string, string, ...string[][]][] = [
    ['in order', 'valid', base, poll(1, [0]), poll(1, []), poll(1, [1, 2])],
    ['going back across an assign', 'nonmonotonic-poll', base, poll(1, [1]), op(1, 'assign', '[1 2]'), poll(1, [1])],
    ['a skip across an assign', 'poll-skip', base, poll(1, [0]), op(1, 'assign', '[1 2]'), poll(1, [2])],
    ['a key that was unassigned', 'valid', base, poll(1, [1]), op(1, 'assign', '[2]', '[2]', 'info'), poll(1, [0])],
    ['a failed unassign', 'nonmonotonic-poll', base, poll(1, [1]), op(1, 'assign', '[2]', '[2]', 'fail'), poll(1, [0])],
    ['a seek to the beginning', 'valid', base, poll(8, [1]), seek, poll(8, [0])],
    ['going back with subscribe', 'valid', base, op(1, 'subscribe', '[1]'), poll(1, [1]), poll(1, [0])],
    ['a skip within a poll', 'poll-skip', base, op(1, 'subscribe', '[1]'), poll(1, [0, 2])],
    ['a rebalance within a poll', 'valid', base, poll(1, [0, 2], 'ok', ':rebalance-log [{:keys [1]}]')],
    ['a rewind after an abort', 'valid', base, poll(1, [0]), poll(1, [1], 'fail'), poll(1, [1], 'info'), poll(1, [1])],
    ['no rewind after an abort', 'poll-skip', base, poll(1, [0]), poll(1, [1], 'fail'), poll(1, [2])],
    ['a skip in an indefinite poll', 'poll-skip', base, poll(1, [0]), poll(1, [2], 'info')],
    [
      'a duplicate in a failed poll',
      'duplicate-write',
      base,
      op(1, 'txn', '[[:poll]]', '[[:poll {1 [[7 10]]}]]', 'fail'),
    ],
    ['a read of a failed send', 'aborted-read', send(0, 'fail'), poll(1, [0])],
    ['a failed read of a message that was never sent', 'phantom-read', base, poll(1, [3], 'fail')],
    ['going back after an empty poll', 'nonmonotonic-poll', base, poll(1, [1]), poll(1, []), poll(1, [1])],
    ['a failed read of a failed send', 'valid', base, send(3, 'fail'), poll(1, [3], 'fail')],
    ['a message that only a failed poll saw', 'lost-write', send(0), send(1), poll(1, [0], 'fail'), poll(2, [1])],
    ['an indefinite send that was polled', 'valid', send(0, 'info'), poll(1, [0])],
    ['the offset of an unproven send', 'valid', base, op(3, 'send', '[[:send 1 99]]', '[[:send 1 [0 99]]]', 'info')],
    [
      'the rest of an indefinite transaction that was polled',
      'lost-write',
      op(3, 'send', '[[:send 2 5] [:send 1 10]]', '[[:send 2 5] [:send 1 [0 10]]]', 'info'),
      send(1),
      op(4, 'poll', '[[:poll]]', '[[:poll {1 [[1 11]] 2 [[0 5]]}]]'),
    ],
    ['sends out of order', 'nonmonotonic-send', send(1), send(0), poll(1, [0, 1])],
    ['sends out of order across an unassign', 'valid', send(1), op(0, 'assign', '[2]'), send(0), poll(1, [0, 1])],
    [
      'sends out of order, located by a poll',
      'nonmonotonic-send',
      op(0, 'send', '[[:send 1 11] [:send 1 10]]', '[[:send 1 11] [:send 1 10]]', 'info'),
      poll(1, [0, 1]),
    ],
    [
      'a poll of its own send',
      'precommitted-read',
      op(0, 'txn', '[[:send 1 10] [:poll]]', '[[:send 1 [0 10]] [:poll {1 [[0 10]]}]]'),
    ],
    [
      'transactions that poll each other',
      'G1c',
      ['0 invoke txn [[:send 1 10] [:poll]]', '1 invoke txn [[:send 2 20] [:poll]]'],
      ['0 ok txn [[:send 1 [0 10]] [:poll {2 [[0 20]]}]]', '1 ok txn [[:send 2 [0 20]] [:poll {1 [[0 10]]}]]'],
    ],
    [
      'interleaved sends',
      'valid',
      [
        '0 invoke send [[:send 1 10] [:send 1 12]]',
        ...send(1, 'ok', 1),
        '0 ok send [[:send 1 [0 10]] [:send 1 [2 12]]]',
      ],
      poll(2, [0, 1, 2]),
    ],
    ['a poll of a future send', 'G1c-realtime', poll(1, [0]), send(0)],
    ['a message that was not polled yet', 'unknown', base, send(3)],
    ['a message that the final polls miss', 'unseen', base, send(3), seek, poll(8, [0, 1, 2])],
  ];

  it.each(cases)('%s: %s, also after convert', async (_, expected, ...parts) => {
    expect(await outcome(parts.flat())).toBe(expected);
    const { because } = await check(parts.flat());
    for (const to of ['edn', 'jsonl'] as const) {
      const { text } = await convertHistory(encode(edn(parts.flat())), 'x', { to }, registry);
      expect(await checkHistory(encode(text), 'x', {}, registry)).toMatchObject({ because });
    }
  });

  it('a consumer is valid exactly if every poll resumes after its last successful one', async () => {
    const step = fc.record({ shift: fc.constantFrom(0, 0, 0, 0, -1, 1), type: fc.constantFrom('ok', 'fail', 'info') });
    const offsets = Array.from({ length: 20 }, (_, offset) => offset);
    const log = [...offsets.flatMap((offset) => send(offset)), ...poll(9, offsets), ...poll(1, [7])];
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 6 }), async (steps) => {
        let next = 8;
        const polls = steps.flatMap(({ shift, type }) => {
          const offset = next + shift;
          if (type === 'ok') next = offset + 1;
          return [...poll(1, [offset], type), ...op(1, 'assign', '[1 2]')];
        });
        const { verdict } = await check([...log, ...polls]);
        expect(verdict).toBe(steps.every(({ shift }) => shift === 0) ? 'valid' : 'invalid');
      }),
      { seed: 1, numRuns: sampled(200) },
    );
  });
});

/** Concurrent adds and reads, one per process. `from` and `to` are distinct positions in the history. */
const concurrent = fc
  .array(
    fc.record({
      isAdd: fc.boolean(),
      type: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
      start: fc.nat(12),
      length: fc.nat(6),
      value: fc.nat(63),
    }),
    { minLength: 1, maxLength: 6 },
  )
  .map((all) =>
    all.map((it, process) => ({
      ...it,
      process,
      from: 20 * it.start + process,
      to: 20 * (it.start + it.length) + 10 + process,
    })),
  );
type Concurrent = typeof concurrent extends fc.Arbitrary<(infer T)[]> ? T : never;

const linesOf = (all: readonly Concurrent[], valueFor: (operation: Concurrent) => string): string[] =>
  all
    .flatMap((operation) => {
      const { isAdd, process, type, from, to } = operation;
      const value = valueFor(operation);
      const [call = '', result = ''] = op(process, isAdd ? 'add' : 'read', isAdd ? value : 'nil', value, type);
      return [[from, call] as const, [to, result] as const];
    })
    .sort(([a], [b]) => a - b)
    .map(([, line]) => line);

describe('counters', () => {
  const disagree = ['0 invoke add 2', '1 invoke add 7', ...op(2, 'read', 'nil', '7'), ...op(3, 'read', 'nil', '2')];
  const acknowledged = [...disagree, '0 ok add 2', '1 ok add 7'];

  it('reads within their bounds that are not linearizable need --model', async () => {
    const lines = [...acknowledged, ...op(2, 'read', 'nil', '9')];
    expect(await outcome(lines)).toBe('unknown');
    expect(await outcome(lines, { model: 'counter-bounds' })).toBe('valid');
    expect(await outcome(lines, { model: 'counter' })).toBe('nonlinearizable');
  });

  it('a read out of bounds is invalid without --model', async () => {
    expect(await check([...acknowledged, ...op(2, 'read', 'nil', '7')])).toMatchObject({ verdict: 'invalid' });
  });

  it('if all operations overlap, the bounds are only mentioned', async () => {
    const calls = ['0 invoke add 2', '1 invoke add 7', '2 invoke read nil', '3 invoke read nil'];
    const because = expect.stringContaining('--model counter-bounds');
    expect(await check([...calls, '2 ok read 7', '3 ok read 2'])).toMatchObject({ verdict: 'invalid', because });
    expect(await outcome(acknowledged)).toBe('unknown');
  });

  it('the verdict is unknown if no read succeeded', async () => {
    expect(await outcome([...op(0, 'add', '2'), ...op(1, 'read', 'nil', 'nil', 'fail')])).toBe('unknown');
  });

  it("every final read of a pn-counter must be a possible sum, not only a client's last", async () => {
    const adds = [...op(0, 'add', '6'), ...op(1, 'add', '-4', '-4', 'info')];
    const finals = (...values: number[]) => values.flatMap((value) => op(0, 'read', 'nil :final? true', `${value}`));
    expect(await outcome([...adds, ...finals(2, 6)])).toBe('valid');
    expect(await outcome([...adds, ...finals(3, 6)])).toBe('wrong-sum');
  });

  it('a history of only reads may be a counter at 0', async () => {
    expect(await outcome(op(0, 'read', 'nil', '0'))).toBe('unknown');
    expect(await outcome(op(0, 'read', 'nil', '1'))).toBe('nonlinearizable');
  });

  it('counter-bounds agrees with the definition on random histories', async () => {
    const amount = ({ isAdd, value }: Concurrent): number => (isAdd ? (value % 5) - 1 : (value % 6) - 1);
    await fc.assert(
      fc.property(concurrent, async (all) => {
        const reads = all.filter(({ isAdd, type }) => !isAdd && type === 'ok');
        const isInBounds = (read: Concurrent): boolean => {
          let sums = [0];
          for (const add of all.filter(({ isAdd, type, from }) => isAdd && type !== 'fail' && from < read.to)) {
            const applied = sums.map((sum) => sum + amount(add));
            sums = add.type === 'ok' && add.to < read.from ? applied : [...sums, ...applied];
          }
          return Math.min(...sums) <= amount(read) && amount(read) <= Math.max(...sums);
        };
        const { verdict } = await check(
          linesOf(all, (operation) => `${amount(operation)}`),
          { model: 'counter-bounds' },
        );
        expect(verdict).toBe(reads.length === 0 ? 'unknown' : reads.every(isInBounds) ? 'valid' : 'invalid');
      }),
      { seed: 1, numRuns: sampled(500) },
    );
  });
});

describe('sets', () => {
  const added = op(0, 'add', '4');

  it('the read that began last decides, even if a concurrent read has the element', async () => {
    const reads = ['1 invoke read nil', '2 invoke read nil', '2 ok read []', '1 ok read [4]'];
    expect(await outcome([...added, ...reads], { model: 'set-full' })).toBe('lost-element');
  });

  it.each([
    ['a set', [...added, ...op(1, 'read', 'nil', '[4]'), ...op(1, 'read', 'nil')]],
    ['a set that is only read as nil', [...added, ...op(1, 'read', 'nil')]],
    ['a g-set', [...added, ...op(1, 'read', 'nil :final? true')]],
    ['a broadcast', [...op(0, 'broadcast', '4'), ...op(1, 'read', 'nil', '[4]'), ...op(2, 'read', 'nil')]],
    ['a bank', [...op(0, 'read', 'nil', '{0 5 1 5}'), ...op(1, 'read', 'nil')]],
  ])('%s: a last read of nil has lost everything', async (_, lines) => {
    expect(await check(lines)).toMatchObject({ verdict: 'invalid' });
  });

  it('a read of nil before any add is the empty set', async () => {
    expect(await outcome([...op(1, 'read', 'nil'), ...added, ...op(1, 'read', 'nil', '[4]')])).toBe('valid');
  });

  it('set-full agrees with the definition on random histories', async () => {
    await fc.assert(
      fc.property(concurrent, async (all) => {
        const adds = all.filter(({ isAdd }) => isAdd);
        const has = (read: Concurrent, add: Concurrent) => add.from < read.to && (read.value >> add.process) % 2 === 1;
        const fates = adds.map((add) => {
          const reads = all.filter(({ isAdd, type, to }) => !isAdd && type === 'ok' && to > add.from);
          const present = reads.filter((read) => has(read, add));
          const lastPresent = Math.max(-1, ...present.map(({ from }) => from));
          const lastAbsent = Math.max(-1, ...reads.filter((read) => !has(read, add)).map(({ from }) => from));
          const known = Math.min(add.type === 'ok' ? add.to : Infinity, ...present.map(({ to }) => to));
          return lastPresent > lastAbsent ? 'stable' : known < lastAbsent ? 'lost' : 'never-read';
        });
        const lines = linesOf(all, (it) =>
          it.isAdd ? `${it.process}` : `[${adds.flatMap((add) => (has(it, add) ? [add.process] : [])).join(' ')}]`,
        );
        const { verdict } = await check(lines, { model: 'set-full' });
        expect(verdict).toBe(fates.includes('lost') ? 'invalid' : fates.includes('stable') ? 'valid' : 'unknown');
      }),
      { seed: 1, numRuns: sampled(1000) },
    );
  });
});

describe('broadcast', () => {
  const sent = op(0, 'broadcast', '4');
  const read = (process: number, values: string, mark = '') => op(process, 'read', `nil ${mark}`, values);
  const final = ':final? true';
  const cases: [string, string, ...string[][]][] = [
    ['a stale final read', 'not-converged', sent, read(1, '[]', final), read(2, '[4]', final)],
    ['a stale read that may not be final', 'unknown', sent, read(1, '[]'), read(2, '[4]')],
    [
      'a stale read before a timeout',
      'valid',
      sent,
      read(1, '[]'),
      op(1, 'read', 'nil', 'nil', 'info'),
      read(2, '[4]'),
    ],
    ['a write after the last read', 'valid', sent, read(1, '[4]'), op(0, 'broadcast', '5')],
    ['a loss before the last write', 'lost-element', sent, read(1, '[]'), op(0, 'broadcast', '5')],
    [
      'an unacknowledged message that was read and then lost',
      'lost-element',
      sent,
      op(1, 'broadcast', '5', '5', 'info'),
      read(2, '[4 5]'),
      read(2, '[4]', final),
    ],
  ];

  it.each(cases)('%s: %s', async (_, expected, ...parts) => {
    expect(await outcome(parts.flat())).toBe(expected);
  });
});

describe('queues', () => {
  const enqueued = [...op(0, 'enqueue', '1'), ...op(0, 'enqueue', '2')];

  it.each([{}, { model: 'queue' }, { model: 'total-queue' }])('a drain leaves nothing behind: %j', async (options) => {
    expect(await check([...enqueued, ...op(1, 'drain', 'nil', '[1 2]')], options)).toMatchObject({ verdict: 'valid' });
    expect(await check([...enqueued, ...op(1, 'drain', 'nil', '[1]')], options)).toMatchObject({ verdict: 'invalid' });
  });

  it('total-queue takes elements only from dequeues and drains', async () => {
    const model = 'total-queue';
    const others = [...op(1, 'size', 'nil', '7'), ...op(1, 'drain', 'nil', '[2 1]')];
    expect(await outcome([...enqueued, ...others], { model })).toBe('valid');
    expect(await outcome(op(1, 'drain', 'nil', '[]'), { model })).toBe('valid');
    expect(await outcome(op(1, 'drain', 'nil', '[3]'), { model })).toBe('unexpected-element');
  });
});

describe('--map-action', () => {
  const set = (last: string) => [...op(0, 'insert-item', '4'), ...op(1, 'list-items', 'nil', last)];
  const actionMap = parseActionMap([':insert-item=add', 'list-items=read']);

  it('renames actions before the model is inferred', async () => {
    expect(await check(set('[4]'), { actionMap })).toMatchObject({ model: 'set', verdict: 'valid' });
    expect(await check(set('[]'), { actionMap })).toMatchObject({ model: 'set', verdict: 'invalid' });
  });

  it('turns subtract into a negative add', async () => {
    const lines = [...op(0, 'deposit', '9'), ...op(0, 'withdraw', '4'), ...op(0, 'read', 'nil', '5')];
    expect(await outcome(lines, { actionMap: parseActionMap(['deposit=add,withdraw=subtract']) })).toBe('valid');
  });

  it('is suggested if the model lacks an action, instead of a false violation', async () => {
    const lines = [...op(0, 'insert-item', '4'), ...op(1, 'read', 'nil', '[4]')];
    const because = expect.stringContaining('--map-action insert-item=');
    for (const model of ['set', 'set-full'])
      expect(await check(lines, { model })).toMatchObject({ verdict: 'unknown', because });
  });

  it('rejects unknown names', async () => {
    expect(() => parseActionMap(['a=insertt'])).toThrow('insertt');
    expect(() => parseActionMap(['a=enqueue'], 'set')).toThrow('the model set has no action `enqueue`');
    expect(() => parseActionMap(['a'])).toThrow('<name>=<action>');
    expect(() => parseActionMap(['a=add', 'a=read'])).toThrow('already mapped');
    await expect(check(set('[]'), { actionMap: [['insert', 'add']] })).rejects.toThrow('has no action `insert`');
  });
});

it('names the clients of a duplicate ID if the nodes are unknown', async () => {
  const { because } = await check([...op(3, 'generate', 'nil', '8'), ...op(5, 'generate', 'nil', '8')]);
  expect(because).toMatch(/client 3 .* client 5/);
});

it.each([
  '{"Client": 1, "Input": {"Type": "put"}, "Call": 5, "Output": {}, "Return": 9}',
  '[\n {\n  "Client": 1,\n  "event": {"Start": "Read"}\n }\n]',
  '{"Client": 1, "type": "put", "value": 3}',
])("rejects another tool's records by their fields: %s", async (text) => {
  await expect(checkHistory(encode(text), 'x', {}, registry)).rejects.toThrow(
    /records with the fields Client, .* not a supported/,
  );
});

it.each([
  ['EDN', (values: string) => `{:process 0 :type :invoke :f :write :value [${values}1]}`],
  ['JSON', (values: string) => `{"process": 0, "type": "invoke", "f": "write", "value": [${values}1]}`],
])('rejects an operation with a huge vector in %s', { tags: 'release' }, async (_, textOf) => {
  await expect(checkHistory(encode(textOf('1,'.repeat(10_000_001))), 'x', {}, registry)).rejects.toThrow(
    '10,000,000 values',
  );
});

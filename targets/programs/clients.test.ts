/** The requests that clients send, and how they interpret responses from programs in various languages. */
import { describe, expect, test } from 'vitest';
import { crashes } from '../../checkers/availability/crashes.ts';
import { kafka } from '../../checkers/durability/kafka.ts';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import type { Client, Connection } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, JsonObject } from '../../harness/core/model/types.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { programClients } from './clients.ts';
import { ownProgram } from './program.ts';

/** A client whose node returns the given responses in order. `requests` collects the bodies that it sent. */
function talk(workload: string, ...answers: readonly JsonObject[]) {
  const requests: Json[] = [];
  const left = [...answers];
  const connection: Connection = {
    process: 0,
    node: 'n0',
    nodes: ['n0'],
    random: createRandom(1),
    now: () => 0,
    after: () => {},
    request(_node, body, _timeout, done) {
      requests.push(body);
      const answer = left.shift();
      done(answer === undefined ? { kind: 'lost', reason: 'timeout' } : { kind: 'answer', body: answer });
    },
    address: () => '',
  } as Connection;
  const client = programClients[workload]?.(connection, {}) as Client;
  const ask = (invocation: Invocation): Completion => {
    let completion: Completion | undefined;
    client.invoke(invocation, (given) => (completion = given));
    return completion as Completion;
  };
  return { requests, ask };
}

describe('an error response', () => {
  const write = (response: JsonObject) => talk('lin-kv', response).ask({ action: 'write', key: 'k0', input: 1 });

  test.each<JsonObject>([{}, { code: null }, { code: '11' }, { code: 13 }])('with %j is indefinite', (fields) => {
    expect(write({ type: 'error', text: 'busy', ...fields })).toEqual({
      type: 'info',
      error: expect.stringContaining('busy'),
    });
  });

  test('with a definite code is a failure', () => {
    expect(write({ type: 'error', code: 10 })).toEqual({ type: 'fail', error: 'not-supported', kind: 'unsupported' });
  });

  test.each([
    [20, true],
    [22, true],
    [11, false],
  ])('to a cas with code %d counts as available: %s', (code, expected) => {
    const completion = talk('lin-kv', { type: 'error', code }).ask({ action: 'cas', key: 'k0', input: [0, 1] });
    expect([completion.type, succeeded({ completion })]).toEqual(['fail', expected]);
  });
});

describe('a key', () => {
  test('is an integer for lin-kv and transactions, and keeps its name in the history', () => {
    const kv = talk('lin-kv', { type: 'cas_ok' });
    kv.ask({ action: 'cas', key: 'k12', input: [0, 3] });
    expect(kv.requests).toEqual([{ type: 'cas', key: 12, from: 0, to: 3 }]);
    const txn = talk('txn-list-append', {
      type: 'txn_ok',
      txn: [
        ['r', 3, null],
        ['append', '4', 1],
      ],
    });
    const steps = [
      ['r', 'k3', null],
      ['append', 'k4', 1],
    ];
    expect(txn.ask({ action: 'txn', input: steps })).toEqual({ type: 'ok', output: steps });
    expect(txn.requests).toEqual([
      {
        type: 'txn',
        txn: [
          ['r', 3, null],
          ['append', 4, 1],
        ],
      },
    ]);
  });

  test('is a string of digits for kafka', () => {
    const { requests, ask } = talk(
      'kafka',
      { type: 'send_ok', offset: 0 },
      { type: 'poll_ok', msgs: { '7': [[0, 5]] } },
    );
    ask({ action: 'send', key: 'k7', input: 5 });
    expect(ask({ action: 'poll', input: { k7: 0 } })).toEqual({ type: 'ok', output: { k7: [[0, 5]] } });
    expect(requests).toEqual([
      { type: 'send', key: '7', msg: 5 },
      { type: 'poll', offsets: { '7': 0 } },
    ]);
  });
});

test.each([
  ['broadcast', { type: 'read_ok', messages: null }, []],
  ['g-set', { type: 'read_ok', value: null }, []],
  ['lin-kv', { type: 'read_ok', value: null }, null],
])('%s accepts `null` as an empty result', (workload, answer, output) => {
  expect(talk(workload, answer).ask({ action: 'read', key: 'k0', input: null })).toEqual({ type: 'ok', output });
});

describe('a kafka consumer', () => {
  const assign: Invocation = { action: 'assign', input: ['k0'] };
  const poll: Invocation = { action: 'poll', input: ['k0'] };
  const commit: Invocation = { action: 'commit', input: null };

  test('starts at the committed offset, or at 0 if there is none', () => {
    const listed = (offsets: Json) => ({ type: 'list_committed_offsets_ok', offsets });
    const starts = [{ '0': 3 }, { '0': 0 }, { '0': -1 }, {}, null].map((offsets) =>
      talk('kafka', listed(offsets)).ask(assign),
    );
    expect(starts.map((start) => (start as { output: Json }).output)).toEqual([3, 0, 0, 0, 0].map((k0) => ({ k0 })));
  });

  test('commits what it has polled, and sends no empty commit', () => {
    const { requests, ask } = talk(
      'kafka',
      { type: 'list_committed_offsets_ok', offsets: { '0': 3 } },
      {
        type: 'poll_ok',
        msgs: {
          '0': [
            [3, 9],
            [6, 8],
          ],
        },
      },
      { type: 'commit_offsets_ok' },
      { type: 'poll_ok', msgs: { '0': null } },
    );
    ask(assign);
    expect(ask(commit)).toEqual({ type: 'ok', output: {} });
    ask(poll);
    expect(ask(commit)).toEqual({ type: 'ok', output: { k0: 6 } });
    expect(ask(poll)).toEqual({ type: 'ok', output: { k0: [] } });
    expect(requests.slice(1)).toEqual([
      { type: 'poll', offsets: { '0': 3 } },
      { type: 'commit_offsets', offsets: { '0': 6 } },
      { type: 'poll', offsets: { '0': 7 } },
    ]);
  });

  test('handles offsets above 2^53 exactly, and so does the checker', () => {
    const [first, second] = ['9007199254740992', '9007199254740993'];
    const { requests, ask } = talk(
      'kafka',
      { type: 'list_committed_offsets_ok', offsets: {} },
      { type: 'poll_ok', msgs: { '0': [[first, 1]] } },
      { type: 'poll_ok', msgs: { '0': [[second, 2]] } },
    );
    ask(assign);
    const polled = [ask(poll), ask(poll)].map((completion) => (completion as { output: Json }).output);
    expect(JSON.stringify(requests[2])).toContain(second);
    const sent = [first, second].map((offset, index) => ok('send', index + 1, offset, index, index + 1, { key: 'k0' }));
    const check = (outputs: readonly Json[]) => {
      const polls = outputs.map((output, index) =>
        ok('poll', ['k0'], output, 10 + 2 * index, 11 + 2 * index, { process: 1 }),
      );
      return kafka().check(historyOf({ operations: [...sent, ...polls] })).valid;
    };
    expect([check(polled), check(polled.toReversed())]).toEqual(['valid', 'invalid']);
  });
});

test('a node that exits on its own fails the run, unless messages were corrupted', () => {
  const checker = ownProgram('node', 'echo').control.scenario.checkers.find(({ name }) => name === crashes().name);
  const event = { at: 5, node: 'n1', kind: 'crashed', name: 'exited with code 7; its last output: boom' } as const;
  const died = historyOf({ operations: [], events: [event] });
  expect(checker?.check(died)).toMatchObject({ valid: 'invalid', summary: expect.stringContaining('boom') });
  const fault = { id: 0, nemesis: 'corrupt', options: {}, nodes: ['n2'], what: '', from: 1, struck: [], healed: [] };
  expect(checker?.check({ ...died, faults: [fault] }).valid).toBe('valid');
});

/** Tests model inference for imported histories, and that an ambiguous history is not reported as invalid. */
import { describe, expect, it } from 'vitest';
import type { Registry } from '../../controller/registry.ts';
import { type CheckOptions, checkHistory } from './check-history.ts';

const registry = () => Promise.reject<Registry>(new Error('no pattern is named'));

/** Each line is `process | action | input | output`. The output defaults to the input. `!` marks a failure and `?` an unknown outcome. */
function checked(lines: readonly string[], options: CheckOptions = {}) {
  const text = lines.map((line) => {
    const [process, f, invoked = 'nil', returned = invoked] = line.split(' | ');
    const [type, verb] = f?.startsWith('!')
      ? ['fail', f.slice(1)]
      : f?.startsWith('?')
        ? ['info', f.slice(1)]
        : ['ok', f];
    const op = `{:process ${process}, :f :${verb}`;
    return `${op}, :type :invoke, :value ${invoked}}\n${op}, :type :${type}, :value ${returned}}`;
  });
  return checkHistory(new TextEncoder().encode(text.join('\n')), 'x', options, registry);
}

/** One operation map per line, for interleaved operations. */
const atOnce = (...ops: readonly string[]): string => ops.map((op) => `{${op}}`).join('\n');

describe('the model is inferred from the values', () => {
  it.each<[string, model: string, correct: readonly string[], buggy: readonly string[]]>([
    [
      'a bank, by a map of balances',
      'bank',
      ['0 | read | nil | {0 60 1 40}', '0 | transfer | {:from 0 :to 1 :amount 10}', '1 | read | nil | {0 50 1 50}'],
      ['0 | read | nil | {0 60 1 40}', '0 | read | nil | {0 60 1 40}', '1 | read | nil | {0 50 1 40}'],
    ],
    [
      'reads that list all writes',
      'causal-reverse',
      ['0 | write | 1', '0 | write | 2', '1 | read | nil | [1 2]'],
      ['0 | write | 1', '0 | write | 2', '1 | read | nil | [2]'],
    ],
    [
      'keys in pairs, by a read of [key nil]',
      'cas-register',
      ['0 | write | [0 4]', '0 | write | [1 2]', '1 | read | [0 nil] | [0 4]', '1 | cas | [1 [2 3]]'],
      ['0 | write | [0 4]', '0 | write | [1 2]', '1 | read | [0 nil] | [0 2]'],
    ],
    [
      'a compare-and-set that names its key',
      'cas-register',
      ['0 | write | [a 1]', '0 | write | [b 5]', '0 | cas | [a 1 2]', '1 | read | [a nil] | [a 2]'],
      ['0 | write | [a 1]', '0 | write | [b 5]', '0 | cas | [a 1 2]', '1 | read | [a nil] | [a 5]'],
    ],
    [
      'a register whose values are lists',
      'cas-register',
      ['0 | write | [1 2]', '0 | write | [3]', '1 | read | nil | [3]'],
      ['0 | write | [1 2]', '0 | write | [3]', '1 | read | nil | [1 2]'],
    ],
    [
      'rows that exclude each other',
      'g2',
      ['0 | insert | [7 [1 nil]]', '1 | !insert | [7 [nil 2]]', '1 | insert | [8 [nil 3]]'],
      ['0 | insert | [7 [1 nil]]', '1 | insert | [7 [nil 2]]'],
    ],
    [
      'logs, as Jepsen writes them',
      'kafka',
      [
        '0 | send | [[:send 0 5] [:send 0 6]] | [[:send 0 [0 5]] [:send 0 [1 6]]]',
        '1 | txn | [[:poll] [:send 1 7] [:poll]] | [[:poll {0 [[0 5]]}] [:send 1 [0 7]] [:poll {0 [[1 6]]}]]',
        '0 | poll | [[:poll]] | [[:poll {1 [[0 7]]}]]',
      ],
      [
        '0 | send | [[:send 0 5] [:send 0 6]] | [[:send 0 [0 5]] [:send 0 [1 6]]]',
        '1 | poll | [[:poll]] | [[:poll {0 [[1 6]]}]]',
      ],
    ],
    [
      'registers of one client each',
      'causal',
      ['0 | read-init | [0 nil] | [0 0]', '0 | write | [0 1]', '0 | read | [0 nil] | [0 1]'],
      ['0 | read-init | [0 nil] | [0 0]', '0 | write | [0 1]', '0 | read | [0 nil] | [0 0]'],
    ],
    [
      'a Maelstrom broadcast',
      'broadcast',
      ['0 | broadcast | 3', '0 | read | nil | [3]', '1 | read | nil | [3]'],
      ['0 | broadcast | 3', '0 | read | nil | [3]', '1 | read | nil | []'],
    ],
    [
      'an echo, with the whole reply message',
      'echo',
      ['0 | echo | "a" | {:echo "a" :type "echo_ok"}'],
      ['0 | echo | "a" | {:echo "b" :type "echo_ok"}'],
    ],
    [
      'a set',
      'set',
      ['0 | add | 1', '0 | add | 2', '1 | read | nil | #{1 2}'],
      ['0 | add | 1', '1 | read | nil | #{3}'],
    ],
    [
      'a counter',
      'counter',
      ['0 | add | 1', '0 | add | 2', '1 | read | nil | 3'],
      ['0 | add | 1', '1 | read | nil | 3'],
    ],
    [
      'a queue',
      'queue',
      ['0 | enqueue | 1', '0 | enqueue | 2', '1 | dequeue | nil | 1', '1 | drain | nil | [2]'],
      ['0 | enqueue | 1', '1 | dequeue | nil | 3'],
    ],
    [
      'transactions, by their steps',
      'rw-register',
      ['0 | write | [[:w 1 1]]', '0 | write | [[:w 2 1]]', '1 | read | [[:r 1 nil] [:r 2 nil]] | [[:r 1 1] [:r 2 1]]'],
      ['0 | write | [[:w 1 1]]', '1 | read | [[:r 1 nil]] | [[:r 1 2]]'],
    ],
    [
      'ids',
      'unique-ids',
      ['0 | generate | nil | 1', '1 | generate | nil | 2'],
      ['0 | generate | nil | 1', '1 | generate | nil | 1'],
    ],
  ])('%s: %s', async (_, model, correct, buggy) => {
    expect(await checked(correct)).toMatchObject({ model, verdict: 'valid' });
    expect(await checked(buggy)).toMatchObject({ model, verdict: 'invalid' });
  });

  it('or the file is rejected if no model fits', async () => {
    await expect(checked(['0 | read | nil | {:a :b}'])).rejects.toThrow(
      'x: cannot infer a model from the actions read.',
    );
  });
});

describe('if two models fit and disagree, the verdict is unknown and names both', () => {
  it.each([
    ['set', 'set-full', ['0 | add | 1', '1 | read | nil | []', '1 | read | nil | [1]']],
    ['queue', 'total-queue', ['0 | enqueue | 1', '0 | enqueue | 2', '1 | dequeue | nil | 2', '1 | dequeue | nil | 1']],
    [
      'rw-register',
      'long-fork',
      ['0 | txn | [[:w 1 1]]', '0 | txn | [[:w 2 1]]', '1 | txn | [[:r 1 nil] [:r 2 nil]] | [[:r 1 1] [:r 2 nil]]'],
    ],
  ])('%s or %s', async (model, other, lines) => {
    const { verdict, because } = await checked(lines);
    expect(verdict).toBe('unknown');
    expect(because).toContain(`--model ${other} or --model ${model}`);
    expect(await checked(lines, { model })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(lines, { model: other })).toMatchObject({ verdict: 'valid' });
  });
});

describe("Jepsen's checkers", () => {
  it('long-fork: detects two readers that saw two writes in opposite orders', async () => {
    const write = (key: number) => `0 | txn | [[:w ${key} 1]]`;
    const read = (x: string, y: string) => `1 | txn | [[:r 1 nil] [:r 2 nil]] | [[:r 1 ${x}] [:r 2 ${y}]]`;
    const lines = [write(1), write(2), read('1', 'nil'), read('nil', '1')];
    expect(await checked(lines, { model: 'long-fork' })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(lines.slice(0, 3), { model: 'long-fork' })).toMatchObject({ verdict: 'valid' });
  });

  it('set-full: allows stale reads and detects lost elements', async () => {
    const model = 'set-full';
    const lost = ['0 | add | 1', '1 | read | nil | [1]', '1 | read | nil | []'];
    expect(await checked(lost, { model })).toMatchObject({ verdict: 'invalid' });
    expect(await checked([...lost, '1 | read | nil | [1]'], { model })).toMatchObject({ verdict: 'valid' });
    expect(await checked(['0 | ?add | 1', '1 | read | nil | []'], { model })).toMatchObject({ verdict: 'unknown' });
    expect(await checked(['0 | add | 1', '1 | read | nil | [1 1]'], { model })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(['0 | add | 1'], { model })).toMatchObject({ verdict: 'unknown' });
  });

  it('total-queue: every enqueued element must be dequeued, in any order', async () => {
    const model = 'total-queue';
    expect(await checked(['0 | enqueue | 1', '0 | enqueue | 2', '1 | drain | nil | [2]'], { model })).toMatchObject({
      verdict: 'invalid',
    });
    expect(await checked(['0 | enqueue | 1', '1 | ?dequeue | nil'], { model })).toMatchObject({ verdict: 'unknown' });
  });

  it('bank: takes the total from --initial, and has no levels', async () => {
    const lines = ['0 | read | nil | {0 60 1 30}'];
    expect(await checked(lines, { model: 'bank', initial: 100 })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(lines, { model: 'bank', consistency: 'serializable' })).toMatchObject({ verdict: 'unknown' });
    await expect(checked(lines, { model: 'g2', initial: 1 })).rejects.toThrow('has no configurable initial value');
  });
});

it('reads of one key among concurrent writes of others', async () => {
  const text = atOnce(
    ':process 0 :type :invoke :f :write :value [3 1]',
    ':process 1 :type :invoke :f :read :value [3 nil]',
    ':process 2 :type :invoke :f :write :value [4 9]',
    ':process 1 :type :ok :f :read :value [3 nil]',
    ':process 2 :type :ok :f :write :value [4 9]',
    ':process 0 :type :ok :f :write :value [3 1]',
  );
  const answer = await checkHistory(new TextEncoder().encode(text), 'x', {}, registry);
  expect(answer).toMatchObject({ verdict: 'valid', model: 'cas-register' });
  expect(answer.because).toContain('2 keys');
});

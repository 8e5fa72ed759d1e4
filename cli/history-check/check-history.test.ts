/** Tests the verdicts of `check` for each format and model, and for corrupted files. */

import { describe, expect, it } from 'vitest';
import { type Registry, registryOf } from '../../controller/registry.ts';
import { specimens } from '../../harness/histories/formats/testing/specimens.ts';
import { sampled } from '../../test/testing/sample.ts';
import { checkMutant, mutantOf } from '../testing/fuzz.ts';
import { type CheckOptions, checkHistory } from './check-history.ts';
import { checkModel, levelNames, modelNames } from './levels.ts';

const all = specimens();
const registry = () => Promise.reject<Registry>(new Error('no pattern is named'));
const checked = (text: string, options: CheckOptions = {}) =>
  checkHistory(new TextEncoder().encode(text), 'x', options, registry);

const edn = (...ops: readonly string[]): string => ops.map((op) => `{${op}}`).join('\n');
const write = (process: number, value: string) => [
  `:process ${process} :type :invoke :f :write :value ${value}`,
  `:process ${process} :type :ok :f :write :value ${value}`,
];
const read = (process: number, value: string, invoked = 'nil') => [
  `:process ${process} :type :invoke :f :read :value ${invoked}`,
  `:process ${process} :type :ok :f :read :value ${value}`,
];
const txn = (process: number, invoked: string, returned = invoked) => [
  `:process ${process} :type :invoke :f :txn :value ${invoked}`,
  `:process ${process} :type :ok :f :txn :value ${returned}`,
];

describe('the model is inferred from the operations', () => {
  it.each([
    ['edn-register', 'cas-register'],
    ['edn-list-append', 'list-append'],
    ['edn-rw-register', 'rw-register'],
    ['edn-multi-register', 'multi-register'],
    ['edn-mutex', 'mutex'],
    ['edn-queue', 'queue'],
    ['json-register', 'cas-register'],
    ['json-list-append', 'list-append'],
    ['json-lines', 'rw-register'],
    ['kv-log', 'key-value'],
    ['jepsen-log', 'cas-register-observed'],
    ['plume', 'rw-register'],
    ['awdit', 'rw-register'],
    ['dbcop-text', 'rw-register'],
    ['dbcop-json', 'rw-register'],
    ['dbcop-json-2019', 'rw-register'],
    ['dbcop-binary', 'rw-register'],
    ['edn.gz', 'cas-register'],
  ])('%s: %s', async (name, model) => {
    const bytes = all.find((specimen) => specimen.name === name)?.bytes ?? new Uint8Array();
    const { model: found, because } = await checkHistory(bytes, 'x', {}, registry);
    expect(found).toBe(model);
    expect(because).not.toBe('');
  });

  it('sets, counters and lists by what their reads return', async () => {
    const add = [':process 0 :type :invoke :f :add :value 1', ':process 0 :type :ok :f :add :value 1'];
    expect((await checked(edn(...add, ...read(1, '[1]')))).model).toBe('set');
    expect((await checked(edn(...add, ...read(1, '1')))).model).toBe('counter');
    await expect(checked(edn(...add))).rejects.toThrow('x: cannot infer a model from the actions add.');
  });
});

describe('the level', () => {
  const stale = edn(...write(0, '1'), ...write(0, '2'), ...read(1, '1'));

  it('defaults to the strongest, and weaker levels that hold are named', async () => {
    expect(await checked(stale)).toMatchObject({ verdict: 'invalid', holds: ['sequential'] });
    expect((await checked(stale)).because).toContain('It is still sequentially consistent.');
  });

  it('can be requested', async () => {
    expect(await checked(stale, { consistency: 'sequential' })).toMatchObject({
      verdict: 'valid',
      holds: ['sequential'],
    });
    expect(await checked(stale, { consistency: 'regular' })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(stale, { consistency: 'serializable' })).toMatchObject({ verdict: 'unknown' });
  });

  it('of list transactions: write skew violates serializability but not snapshot isolation', async () => {
    const skew = edn(
      ...txn(0, '[[:append :x 1]]'),
      ':process 1 :type :invoke :f :txn :value [[:r :x nil] [:r :y nil] [:append :y 1]]',
      ':process 2 :type :invoke :f :txn :value [[:r :y nil] [:r :x nil] [:append :x 2]]',
      ':process 1 :type :ok :f :txn :value [[:r :x [1]] [:r :y nil] [:append :y 1]]',
      ':process 2 :type :ok :f :txn :value [[:r :y nil] [:r :x [1]] [:append :x 2]]',
      ...txn(3, '[[:r :x nil] [:r :y nil]]', '[[:r :x [1 2]] [:r :y [1]]]'),
    );
    const strongest = await checked(skew);
    expect(strongest).toMatchObject({ verdict: 'invalid', model: 'list-append' });
    expect(strongest.holds).toContain('strong-snapshot-isolation');
    expect(strongest.because).toContain('G2-item');
    expect(await checked(skew, { consistency: 'serializable' })).toMatchObject({ verdict: 'invalid' });
    expect(await checked(skew, { consistency: 'snapshot-isolation' })).toMatchObject({ verdict: 'valid' });
    expect(await checked(skew, { consistency: 'linearizable' })).toMatchObject({ verdict: 'unknown' });
  });

  it('of register transactions: a search decides if the dependency graph cannot', async () => {
    const skew = '[x:=1 y:=2] [y==2 x:=3]\n---\n[x==1 y:=4]\n'; // from dbcop's documentation
    const similar = '[x:=1 y:=2] [y==2 x:=3]\n---\n[x==3 y:=4]\n';
    expect(await checked(skew)).toMatchObject({ verdict: 'invalid', model: 'rw-register' });
    expect((await checked(skew)).because).toContain('T1 read "y" = 2, which T2 overwrote with 4');
    expect((await checked(skew)).holds).not.toContain('serializable');
    expect(await checked(skew, { consistency: 'snapshot-isolation' })).toMatchObject({ verdict: 'valid' });
    expect((await checked(similar)).because).toContain('strong-session-serializable');
    expect(await checked(similar)).toMatchObject({
      verdict: 'valid',
      holds: expect.arrayContaining(['strong-session-serializable']),
    });
  });

  it('excludes real-time order if the history has no times', async () => {
    const text = '[x:=1]\n---\n[x==1]\n';
    expect((await checked(text)).holds).not.toContain('strict-serializable');
    expect(await checked(text, { consistency: 'strict-serializable' })).toMatchObject({ verdict: 'unknown' });
    expect(await checked('[x:=1] [x==?]\n')).toMatchObject({
      verdict: 'invalid',
      holds: expect.arrayContaining(['serializable']),
    });
  });

  it('can be combined with every model', () => {
    const history = { header: {}, operations: [] } as unknown as Parameters<typeof checkModel>[0];
    for (const model of modelNames) {
      for (const consistency of levelNames) expect(() => checkModel(history, { model, consistency })).not.toThrow();
    }
  });
});

describe('the initial value', () => {
  it('can be set for a register', async () => {
    const zero = edn(...read(0, '0'), ...write(0, '1'));
    expect(await checked(zero)).toMatchObject({ verdict: 'invalid' });
    expect(await checked(zero, { initial: 0 })).toMatchObject({ verdict: 'valid' });
    const queue = edn(':process 0 :type :invoke :f :enqueue :value 1');
    await expect(checked(queue, { initial: 0 })).rejects.toThrow('has no configurable initial value');
  });

  it('of a multi-register is 0', async () => {
    const reads = edn(...txn(0, '[[:read :x nil]]', '[[:read :x 0]]'));
    expect(await checked(reads)).toMatchObject({ verdict: 'valid', model: 'multi-register' });
    expect(await checked(reads, { initial: 1 })).toMatchObject({ verdict: 'invalid' });
  });
});

it('a register read of nil is ignored unless --model is given', async () => {
  const text = edn(...write(0, '1'), ...read(1, 'nil'));
  expect(await checked(text)).toMatchObject({ verdict: 'valid' });
  expect(await checked(text, { model: 'cas-register' })).toMatchObject({ verdict: 'invalid' });
});

describe('hints point out', () => {
  const failedWrite = (error: string) => [
    ':process 9 :type :invoke :f :write :value 7',
    `:process 9 :type :fail :f :write :value 7 :error ${error}`,
  ];

  it('a read of a write that is recorded as failed', async () => {
    const { verdict, because } = await checked(edn(...write(0, '3'), ...failedWrite(':timeout'), ...read(1, '7')));
    expect(verdict).toBe('invalid');
    expect(because).toContain('7 was written by operation 1, which is recorded as failed (timeout)');
    expect(because).toContain('record it as :info');
    expect((await checked(edn(...failedWrite(':x'), ...read(1, '8')))).because).not.toContain(':info');
  });

  it('the same in a transaction', async () => {
    const lost = [
      ':process 9 :type :invoke :f :txn :value [[:append 1 5]]',
      ':process 9 :type :fail :f :txn :value nil',
    ];
    const { because } = await checked(edn(...lost, ...txn(1, '[[:r 1 nil]]', '[[:r 1 [5]]]')));
    expect(because).toContain('5 was written by operation 0, which is recorded as failed');
  });

  it('another initial value, if it makes the history valid', async () => {
    expect((await checked(edn(...read(0, '0'), ...write(0, '1')))).because).toContain("--initial '0'");
    expect((await checked(edn(...read(0, '0'), ...read(0, '2')))).because).not.toContain('--initial');
    const registers = edn(...txn(0, '[[:r 1 nil]]', '[[:r 1 0]]'), ...txn(0, '[[:w 1 2]]'));
    expect((await checked(registers)).because).toContain("--initial '0'");
    expect(await checked(registers, { initial: 0 })).toMatchObject({ verdict: 'valid' });
  });

  it('reads of nil that were ignored', async () => {
    const { because } = await checked(edn(...write(0, '3'), ...read(1, 'nil')));
    expect(because).toContain('1 read of nil was ignored');
    expect((await checked(edn(...write(0, '3'), ...read(1, '3')))).because).not.toContain('nil');
  });

  it('the blocked operation for sequential consistency', async () => {
    const wrong = edn(...write(0, '1'), ...read(0, '2'));
    expect((await checked(wrong, { consistency: 'sequential' })).because).toMatch(/read\(\) → 2 by process 0/);
    const keyed = edn(...write(0, '["a" 1]'), ...read(0, '["a" 2]', '["a" nil]'));
    expect((await checked(keyed, { consistency: 'sequential' })).because).toMatch(/read\(\) → 2 of "a" by process 0/);
  });
});

it('the certificate is an order for a valid history and a core for an invalid one', async () => {
  const of = async (text: string): Promise<unknown> => {
    const { verdicts } = await checked(text, { certificate: true });
    return (verdicts[0]?.details as { certificate?: unknown } | undefined)?.certificate;
  };
  expect(await of(edn(...write(0, '1'), ...read(1, '1')))).toEqual({ orders: [{ operations: [0, 1] }] });
  expect(await of(edn(...write(0, '1'), ...read(1, '1'), ...read(1, '2')))).toEqual({ cores: [{ operations: [2] }] });
});

it('--independent splits values into keys and values', async () => {
  const text = edn(...write(0, '[1 5]'), ...write(0, '[2 6]'), ...read(1, '[1 5]', '[1 5]'));
  expect(await checked(text, { independent: true, model: 'register' })).toMatchObject({ verdict: 'valid' });
  expect(await checked(text, { model: 'register' })).toMatchObject({ verdict: 'invalid' });
});

describe('a damaged file', () => {
  const text = (name: string): string =>
    new TextDecoder().decode(all.find((specimen) => specimen.name === name)?.bytes);

  it('is rejected or read to its end, without a crash: a sample of bench/fuzz.ts', async () => {
    const words = new Set<string>();
    for (let seed = 0; seed < sampled(600); seed++) words.add((await checkMutant(mutantOf(all, seed))).word);
    expect([...words].sort()).toEqual(['invalid', 'refused', 'unknown', 'valid']);
  });

  it('each specimen truncated anywhere is rejected or read to its end', { tags: 'release' }, async () => {
    for (const { name, bytes } of all) {
      for (let size = 0; size < bytes.byteLength; size += 7) {
        await checkMutant({ bytes: bytes.subarray(0, size), description: `${name}, ${size} bytes` });
      }
    }
  });

  it.each(['json-register', 'edn-list-append', 'dbcop-json'])('%s, one bracket short, has no verdict', async (name) => {
    await expect(checked(text(name).trimEnd().slice(0, -1))).rejects.toThrow(/^x:\d+: expected/);
  });
});

it('a stored run is checked at the consistency level of its run', async () => {
  const lines = (options: string): string =>
    [
      `{"t":"header","pitchpole":1,"target":"x","world":"process","seed":1,"variant":{},"nodes":["n1"],"concurrency":2,"workload":"txn-list-append",${options}"schedule":[]}`,
      '{"t":"invoke","index":0,"process":0,"node":"n1","action":"txn","input":[["append","x",1]],"at":1}',
      '{"t":"return","index":0,"at":2,"completion":{"type":"ok","output":[["append","x",1]]}}',
      // This read begins after the append completed and misses it.
      '{"t":"invoke","index":1,"process":1,"node":"n1","action":"txn","input":[["r","x",null]],"at":3}',
      '{"t":"return","index":1,"at":4,"completion":{"type":"ok","output":[["r","x",[]]]}}',
      '{"t":"invoke","index":2,"process":0,"node":"n1","action":"txn","input":[["r","x",null]],"at":5}',
      '{"t":"return","index":2,"at":6,"completion":{"type":"ok","output":[["r","x",[1]]]}}',
      '{"t":"end","at":7}\n',
    ].join('\n');
  const verdictOf = async (options: string) =>
    (await checkHistory(new TextEncoder().encode(lines(options)), 'x', {}, async () => registryOf({}))).verdict;
  expect(await verdictOf('')).toBe('invalid');
  expect(await verdictOf('"workloadOptions":{"consistency":"serializable"},')).toBe('valid');
});

it('an overdrawn bank names the model that allows it, which still checks the total', async () => {
  const overdrawn = edn(...read(0, '{0 5, 1 5}'), ...read(0, '{0 -2, 1 12}'));
  const model = 'bank-negative-balances';
  expect(await checked(overdrawn, { model: 'bank' })).toMatchObject({
    verdict: 'invalid',
    because: expect.stringContaining(`--model ${model}`),
  });
  expect(await checked(overdrawn, { model })).toMatchObject({ verdict: 'valid' });
  expect(await checked(overdrawn, { model, initial: 11 })).toMatchObject({ verdict: 'invalid' });
});

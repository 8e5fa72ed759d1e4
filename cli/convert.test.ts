/** A converted history keeps its verdict and can be read by Knossos and elle-cli. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEDNString } from 'edn-data';
import { afterAll, describe, expect, it } from 'vitest';
import { type Registry, registryOf } from '../controller/registry.ts';
import { specimens } from '../harness/histories/formats/testing/specimens.ts';
import { convert } from './commands/convert.ts';
import { type CheckResult, checkHistory } from './history-check/check-history.ts';

const shipped = registryOf({});

const folder = mkdtempSync(join(tmpdir(), 'convert-'));
afterAll(() => rmSync(folder, { recursive: true }));

const registry = (): Promise<Registry> =>
  Promise.resolve({ targets: {}, workloads: {}, nemeses: {}, checkers: {} } as unknown as Registry);
const checked = (bytes: Uint8Array): Promise<CheckResult> => checkHistory(bytes, 'x', {}, registry);
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

async function converted(bytes: Uint8Array, to: string, key?: string): Promise<{ text: string; stderr: string }> {
  writeFileSync(join(folder, 'from'), bytes);
  let stderr = '';
  const screen = { live: false, columns: 100, colors: 0 as const, now: () => 0 };
  const context = {
    version: '0',
    stdout: { ...screen, write: () => undefined },
    stderr: { ...screen, write: (text: string) => (stderr += text) },
    variables: {},
    folder,
    signal: new AbortController().signal,
  };
  await convert(context, 'from', { to, output: 'to', ...(key === undefined ? {} : { key }) });
  return { text: readFileSync(join(folder, 'to'), 'utf8'), stderr };
}

const op = (process: number, type: string, f: string, value: string): string =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}}\n`;

/** Histories whose verdict depends on how their format interprets a read of nil, a failed cas, a drain or keys. */
const ambiguous: readonly (readonly [string, string])[] = [
  [
    'a read of nothing in an old log',
    ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '0\t:invoke\t:read\tnil', '0\t:ok\t:read\tnil']
      .map((line) => `INFO  jepsen.util - ${line}\n`)
      .join(''),
  ],
  [
    'a failed cas in an old log',
    ['0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '0\t:invoke\t:cas\t[1 2]', '0\t:fail\t:cas\t[1 2]']
      .map((line) => `INFO  jepsen.util - ${line}\n`)
      .join(''),
  ],
  [
    'a read of nil in EDN',
    op(0, 'invoke', 'write', '1') +
      op(0, 'ok', 'write', '1') +
      op(0, 'invoke', 'read', 'nil') +
      op(0, 'ok', 'read', 'nil'),
  ],
  [
    'a drained queue',
    op(0, 'invoke', 'enqueue', '1') +
      op(0, 'ok', 'enqueue', '1') +
      op(0, 'invoke', 'drain', 'nil') +
      op(0, 'ok', 'drain', '[1 2]'),
  ],
  [
    'two keys',
    op(0, 'invoke', 'write', '#jepsen.independent/tuple ["a" 1]') +
      op(0, 'ok', 'write', '#jepsen.independent/tuple ["a" 1]') +
      op(0, 'invoke', 'read', '#jepsen.independent/tuple ["b" nil]') +
      op(0, 'ok', 'read', '#jepsen.independent/tuple ["b" 2]'),
  ],
];

describe('keeps the verdict', () => {
  const all = [...specimens(), ...ambiguous.map(([name, text]) => ({ name, bytes: bytesOf(text) }))];

  it.each(['edn', 'jsonl'])('as %s, and back again', async (to) => {
    for (const { name, bytes } of all) {
      const { verdict, because } = await checked(bytes);
      if (to === 'edn' && /plume|awdit|dbcop/.test(name)) {
        await expect(converted(bytes, to)).rejects.toThrow('no times');
        continue;
      }
      const { text } = await converted(bytes, to);
      expect([name, await checked(bytesOf(text))]).toMatchObject([name, { verdict, because }]);
      const again = await converted(bytesOf(text), to === 'edn' ? 'jsonl' : 'edn').catch(() => undefined);
      if (again !== undefined)
        expect([name, await checked(bytesOf(again.text))]).toMatchObject([name, { verdict, because }]);
    }
  });
});

/** Each line is `node action input output key`. `=` marks a final read. */
function pitchpoleHistory(workload: string, lines: readonly string[]): Uint8Array {
  const nodes = ['n0', 'n1'];
  const header = { t: 'header', pitchpole: 1, target: 'x', world: 'process', seed: 1, variant: {}, nodes, workload };
  const all: unknown[] = [{ ...header, concurrency: 2, model: shipped.workloads[workload]?.model, schedule: [] }];
  for (const [index, line] of lines.entries()) {
    const [node = '', action = '', input = 'null', output = 'null', key] = line.split(' ');
    const phase = action.startsWith('=') ? { phase: 'final' } : {};
    const call = {
      t: 'invoke',
      index,
      process: nodes.indexOf(node),
      node,
      action: action.replace('=', ''),
      key,
      ...phase,
    };
    all.push({ ...call, input: JSON.parse(input) as unknown, at: 10 * index });
    const completion = { type: 'ok', output: JSON.parse(output) as unknown };
    all.push({ t: 'return', index, at: 10 * index + 5, completion });
  }
  return bytesOf(`${[...all, { t: 'end', at: 1000 }].map((line) => JSON.stringify(line)).join('\n')}\n`);
}

describe('a pitchpole history keeps its verdict', () => {
  const cases: Readonly<Record<string, readonly [correct: readonly string[], buggy: readonly string[]]>> = {
    register: [
      ['n0 write 1 null a', 'n0 write 5 null b', 'n1 read null 1 a'],
      ['n0 write 1 null a', 'n0 write 5 null b', 'n1 read null null a'],
    ],
    'lin-kv': [
      ['n0 write 1 null a', 'n1 read null 1 a'],
      ['n0 write 1 null a', 'n1 read null 2 a'],
    ],
    append: [
      ['n0 append 1 null a', 'n1 =read null [1] a'],
      ['n0 append 1 null a', 'n1 =read null [] a'],
    ],
    // A stale read is not a loss in this workload.
    set: [
      ['n0 add 1 null a', 'n0 add 2 null b', 'n1 read null [] a', 'n1 =read null [1] a', 'n1 =read null [2] b'],
      ['n0 add 1 null a', 'n0 add 2 null b', 'n1 =read null [] a', 'n1 =read null [2] b'],
    ],
    'txn-list-append': [
      ['n0 txn [["append","x",1]] [["append","x",1]]', 'n1 txn [["r","x",null]] [["r","x",[1]]]'],
      ['n0 txn [["append","x",1]] [["append","x",1]]', 'n1 txn [["r","x",null]] [["r","x",[]]]'],
    ],
    'txn-rw-register': [
      ['n0 txn [["w","x",1]] [["w","x",1]]', 'n1 txn [["r","x",null]] [["r","x",1]]'],
      ['n0 txn [["w","x",1]] [["w","x",1]]', 'n1 txn [["r","x",null]] [["r","x",2]]'],
    ],
    echo: [['n0 echo "a" "a"'], ['n0 echo "a" "b"']],
    'unique-ids': [
      ['n0 generate null 1', 'n1 generate null 2'],
      ['n0 generate null 1', 'n1 generate null 1'],
    ],
    broadcast: [
      ['n0 broadcast 1', 'n1 read null []', 'n0 =read null [1]', 'n1 =read null [1]'],
      ['n0 broadcast 1', 'n1 read null []', 'n0 =read null [1]', 'n1 =read null []'],
    ],
    'g-set': [
      ['n0 add 1', 'n1 read null []', 'n0 =read null [1]', 'n1 =read null [1]'],
      ['n0 add 1', 'n1 read null []', 'n0 =read null [1]', 'n1 =read null []'],
    ],
    'g-counter': [
      ['n0 add 4', 'n1 read null 0', 'n0 =read null 4', 'n1 =read null 4'],
      ['n0 add 4', 'n1 read null 0', 'n0 =read null 4', 'n1 =read null 0'],
    ],
    'pn-counter': [
      ['n0 add -4', 'n1 read null 0', 'n0 =read null -4', 'n1 =read null -4'],
      ['n0 add -4', 'n1 read null 0', 'n0 =read null -4', 'n1 =read null 0'],
    ],
    kafka: [
      ['n0 send 7 0 a', 'n0 send 8 1 a', 'n1 =poll {"a":0} {"a":[[0,7],[1,8]]}'],
      ['n0 send 7 0 a', 'n0 send 8 1 a', 'n1 =poll {"a":0} {"a":[[1,8]]}'],
    ],
  };

  it.each(Object.entries(cases))('%s', async (workload, [correct, buggy]) => {
    for (const [lines, verdict] of [
      [correct, 'valid'],
      [buggy, 'invalid'],
    ] as const) {
      const bytes = pitchpoleHistory(workload, lines);
      const all = () => Promise.resolve(shipped);
      expect(await checkHistory(bytes, 'x', {}, all)).toMatchObject({ verdict });
      for (const to of ['edn', 'jsonl']) {
        const { text, stderr } = await converted(bytes, to);
        expect([to, await checkHistory(bytesOf(text), 'x', {}, all)]).toMatchObject([to, { verdict }]);
        expect(stderr).not.toContain('EDN cannot represent');
      }
    }
  });

  it('or a warning says that it does not', async () => {
    const held = { token: 1, ttlMs: 600, waitedMs: 0 };
    const twice = ['n0', 'n1'].map((node) => `${node} acquire 600 ${JSON.stringify(held)} a`);
    const { stderr } = await converted(
      pitchpoleHistory('lock', [...twice, 'n1 write 1 null a', 'n1 =read null [] a']),
      'edn',
    );
    expect(stderr).toContain('is invalid, but the converted history is unreadable');
  });
});

describe('independent keys', () => {
  const bytes = bytesOf(ambiguous.at(-1)?.[1] ?? '');

  it('are tagged if there are several, so that pairs are not read as values', async () => {
    const { text, stderr } = await converted(bytes, 'edn');
    expect(text).toContain(':f :write, :value #jepsen.independent/tuple ["a" 1]');
    expect(stderr).toContain('There are 2 independent keys');
    expect(stderr).toContain('--key a');
  });

  it('--key writes one key as a single object', async () => {
    const { text, stderr } = await converted(bytes, 'edn', 'b');
    expect(stderr).toBe('');
    expect(text).toBe(
      '{:index 0, :time 2, :type :invoke, :process 0, :f :read, :value nil}\n{:index 1, :time 3, :type :ok, :process 0, :f :read, :value 2}\n',
    );
    for (const line of text.trim().split('\n')) expect(() => parseEDNString(line)).not.toThrow();
    await expect(converted(bytes, 'edn', 'c')).rejects.toThrow('There is no key `c`.');
  });
});

/** A file must give the same operations, or the same error, whether it is read at once or in chunks. */
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readAnyFormat } from './read-history.ts';

const maps = Array.from({ length: 60 }, (_, at) => {
  const seen = at % 2 === 0 ? null : Array.from({ length: at % 7 }, (_, element) => element);
  const value = [
    ['r', `k${at % 3}`, seen],
    ['append', 'é}', at >> 1],
  ];
  return { time: at, process: (at >> 1) % 3, type: at % 2 === 0 ? 'invoke' : 'ok', f: 'txn', value };
});
const edn = maps.map(({ time, process, type, value }) => {
  const steps = JSON.stringify(value).replaceAll('null', 'nil');
  return `{:time ${time} :process ${process}, :type :${type}, :f :txn, :note "a}\n\\"b", :value ${steps}}`;
});
const json = maps.map((map) => JSON.stringify(map).replace('"time":', '"time":90071992547409931'));
const header = { t: 'header', pitchpole: 1, target: 'x', world: 'sim', seed: 1, variant: {}, nodes: [], schedule: [] };
const own = [
  { ...header, concurrency: 1, workload: 'append' },
  ...maps.map(({ time: at, process, type, value }) =>
    type === 'invoke'
      ? { t: type, index: at >> 1, process, node: 'n1', action: 'txn', input: value, at }
      : { t: 'return', index: at >> 1, at, completion: { type, output: value } },
  ),
].map((line) => JSON.stringify(line));

const files = {
  'EDN lines': `${edn.join(' ; a } comment\n')}\n`,
  'an EDN vector on one line': `[${edn.join(' ').replaceAll('\n', '')}]`,
  'JSON lines with a byte order mark and CRLF': `\uFEFF${json.join('\r\n')}\r\n`,
  'a JSON array on one line': `[${json.join(',')}]`,
  'an indented JSON array and a remark': `${JSON.stringify(maps, null, 1)}\nThanks for looking\n`,
  'named clients': json.join('\n').replace(/"process":(\d)/g, '"process":"n$1"'),
  "pitchpole's lines": `${own.join('\n')}\n`,
  "pitchpole's lines as an array": `[${own.join(',\n')}]`,
};

function read(bytes: Uint8Array, chunkSize?: number): { outcome: unknown; progress: number[] } {
  const progress: number[] = [];
  try {
    const outcome = readAnyFormat(bytes, 'x', { chunkSize, onProgress: (share) => progress.push(share) });
    return { outcome, progress };
  } catch (error) {
    // V8 quotes the text around a syntax error, and gives no position for some.
    const { message } = error as Error;
    return { outcome: /Unexpected token/.test(message) ? 'not JSON' : message, progress };
  }
}

describe.each(Object.entries(files))('%s', (_, text) => {
  it.each([20, 33, 150])('in chunks of %d bytes', (chunkSize) => {
    const whole = read(Buffer.from(text));
    expect(whole).toMatchObject({ progress: [], outcome: { history: { operations: { length: 30 } } } });
    for (const bytes of [Buffer.from(text), gzipSync(text)]) {
      const { outcome, progress } = read(bytes, chunkSize);
      expect(outcome).toEqual(whole.outcome);
      expect(progress.at(-1)).toBe(1);
    }
  });

  it('is refused in chunks if it is refused at once', { tags: 'release' }, () => {
    let refused = 0;
    for (let at = text.length >> 1; at < text.length - 200; at += 41) {
      const bytes = Buffer.from(text.slice(0, at) + text.slice(at + 1));
      const [whole, chunked] = [read(bytes).outcome, read(bytes, 50).outcome];
      if (typeof whole === 'string') {
        refused++;
        expect(chunked).toBeTypeOf('string');
      } else expect(chunked).toEqual(whole);
    }
    expect(refused).toBeGreaterThan(0);
  });
});

it.each([
  [`${edn.join('\n')}\n{:a 1x}`, 'x:121: expected a number, found "1x".'],
  [`${json.join('\n')}\n{"process":9,"type":"ok","f":"txn"}`, 'x:61: expected a call of process 9 before its ok.'],
  [`${own.join('\n')}\n{"t":"end"}\n`, 'x:62: `at` of a line of type `end`: expected number, found nothing.'],
])('%#: an error in a later chunk has its line', (text, message) => {
  expect(read(Buffer.from(text), 50).outcome).toBe(message);
});

it('decodes a file at once if a later part is not UTF-8', () => {
  const bytes = Buffer.concat([Buffer.from(files['EDN lines']), Buffer.from('; \xe9\n', 'latin1')]);
  expect(read(bytes, 50)).toEqual(read(bytes));
});

/** A history stays the same when an editor saves it differently, and an ambiguous file is rejected with the line. */
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readAnyFormat } from '#cli/history-check/read-history';
import type { Operation } from '../../core/model/types.ts';
import { specimens } from './testing/specimens.ts';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const latin1 = (text: string): Uint8Array => Buffer.from(text, 'latin1');

const texts = specimens()
  .filter(({ name }) => name !== 'dbcop-binary' && name !== 'edn.gz')
  .map(({ name, bytes }) => ({ name, text: new TextDecoder().decode(bytes) }));

const read = (bytes: Uint8Array): readonly Operation[] => readAnyFormat(bytes, 'x', {}).history.operations;

const ways: Readonly<Record<string, (text: string) => Uint8Array>> = {
  'with a byte order mark': (text) => utf8(`\uFEFF${text}`),
  'as UTF-16, as PowerShell writes it': (text) => utf16(`\uFEFF${text}`),
  'as UTF-16, the high byte first': (text) => utf16(`\uFEFF${text}`).swap16(),
  'with the line ends of Windows': (text) => utf8(text.replaceAll('\n', '\r\n')),
  'with the line ends of old Macs': (text) => utf8(text.replaceAll('\n', '\r')),
  'with two kinds of line ends': (text) => utf8(text.replace('\n', '\r')),
  'without a last line end': (text) => utf8(text.trimEnd()),
  'with empty lines and spaces at the end': (text) => utf8(`${text.replaceAll('\n', ' \n')}\n   \n\n`),
  'with an empty line after the first': (text) => utf8(text.replace('\n', '\n \n')),
  'indented, as in a list': (text) => utf8(text.replace(/^/gm, '    ')),
  'in its Markdown fence': (text) => utf8(`\`\`\`clojure\n${text.trimEnd()}\n\`\`\`\n`),
  'in a bug report, with another block': (text) =>
    utf8(`## History\n\nThis fails:\n\n\`\`\`\n${text}\n\`\`\`\nwith\n~~~\nException: {:process}\n~~~\n`),
  'between sentences': (text) => utf8(`Hello,\nhere is the history (of n1).\n\n${text}\nThank you!\n`),
  packed: (text) => gzipSync(text),
  'packed as UTF-16': (text) => gzipSync(utf16(`\uFEFF${text}`)),
};

describe('a history is unchanged', () => {
  it.each(Object.entries(ways))('%s', (_, save) => {
    for (const { name, text } of texts) expect([name, read(save(text))]).toEqual([name, read(utf8(text))]);
  });

  it('with upper-case words and numbers as strings', () => {
    const capitals = (text: string): string =>
      text
        .replace(/:(ok|invoke|read|write|append|txn)\b/g, (word) => word.toUpperCase())
        .replace(/"(ok|invoke|read|write|append|return)"(?!:)/g, (word) => word.toUpperCase())
        .replace(/"(process|at)":(\d+)/g, '"$1":"$2"')
        .replace(/^[rw](?=[( ])/gm, (word) => word.toUpperCase());
    for (const { name, text } of texts) {
      if (name === 'pitchpole') continue; // the values of its operations are not normalized
      expect([name, read(utf8(capitals(text)))]).toEqual([name, read(utf8(text))]);
    }
  });

  it('with line numbers, and with clients named after their nodes', () => {
    const text = texts.find(({ name }) => name === 'jepsen-txt')?.text ?? '';
    const numbered = text.trimEnd().replace(/^/gm, '     7\t');
    expect(read(utf8(numbered))).toEqual(read(utf8(text)));
    expect(read(utf8(text.replace(/^(\d)/gm, '"n$1"')))).toEqual(read(utf8(text)));
  });

  it('with every value as a string', () => {
    const json = texts.find(({ name }) => name === 'json-register')?.text ?? '';
    expect(read(utf8(json.replace(/:(\d+)/g, ':"$1"').replace(/\[(\d+),(\d+)\]/g, '["$1","$2"]')))).toEqual(
      read(utf8(json)),
    );
  });

  it('as an indented array instead of JSON lines', () => {
    for (const { name, text } of texts.filter(({ name: one }) => one === 'pitchpole' || one === 'json-lines')) {
      const lines = text.trimEnd().split('\n');
      const array = `[\n${lines.join(',\n')},\n]\n`;
      expect([name, read(utf8(text.replaceAll('}\n', ',}\n')))]).toEqual([name, read(utf8(text))]);
      expect([name, read(utf8(array))]).toEqual([name, read(utf8(text))]);
      const indented = JSON.stringify(
        lines.map((line) => JSON.parse(line) as unknown),
        null,
        2,
      );
      expect([name, read(utf8(`// saved by hand\n${indented}`))]).toEqual([name, read(utf8(text))]);
    }
  });
});

const register = (value: string, seen = value): string =>
  `{:process 0, :type :invoke, :f :write, :value "${value}"}\n{:process 0, :type :ok, :f :write, :value "${value}"}
{:process 1, :type :invoke, :f :read}\n{:process 1, :type :ok, :f :read, :value "${seen}"}\n`;

it('a replacement character that the file itself has is a value like any other', () => {
  expect(read(utf8(register('a', '\uFFFD')))[1]?.completion).toMatchObject({ output: '\uFFFD' });
});

describe('is rejected with a hint', () => {
  it.each<[string, Uint8Array, string]>([
    [
      'values that differ only in bytes that are not UTF-8',
      latin1(register('caf\xe9', 'caf\xe8')),
      'x:1: it is not text',
    ],
    ['half a character of UTF-16', utf16(`\uFEFF${register('a')}`).subarray(0, 121), 'x:2: it is not text'],
    ['UTF-32', new Uint8Array([0x7b, 0, 0, 0, 0x3a, 0, 0, 0]), 'x:1: expected'],
    ['a zip archive', new Uint8Array([0x50, 0x4b, 3, 4, 20]), 'is packed as zip'],
    [
      'a number that is text once',
      utf8(
        register('3').replace(
          '{:process 1, :type :ok, :f :read, :value "3"}',
          '{:process 1, :type :ok, :f :read, :value 3}',
        ),
      ),
      'x:1: expected 3 written as on line 4',
    ],
    [
      'two histories in one report',
      utf8(`\`\`\`\n${register('a')}\`\`\`\nand\n\`\`\`\n${register('b')}\`\`\`\n`),
      'x:8: a second history',
    ],
    ['a file whose first line is cut', utf8(`alue "a"}\n${register('a')}`), 'x:1: expected a history'],
    ["an analysis' results", utf8('{:valid? false, :type :x}'), 'this is the result of an analysis'],
  ])('%s', (_, bytes, message) => {
    expect(() => read(bytes)).toThrow(message);
  });
});

/** Compares the EDN reader with the `edn-data` library, and tests malformed input. */

import { parseEDNString } from 'edn-data';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampled } from '#test/testing/sample';
import type { Json } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { maxDepth } from '../../core/util/input-limits.ts';
import { type Form, readForms } from './edn-reader.ts';

const runs = Number(process.env.PORCUPINE_RUNS ?? 1);

const read = (edn: string): Json => {
  const [form] = readForms(`{:value ${edn}}`, 'x') as [Form];
  return (form.value as { readonly value: Json }).value;
};

/** Converts the library's result to the reader's JSON representation. */
function libraryRead(edn: string): unknown {
  const toJson = (value: unknown): unknown => {
    if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
    if (Array.isArray(value)) return value.map(toJson);
    if (typeof value !== 'object' || value === null) return value;
    if ('sym' in value) return value.sym;
    if ('char' in value) return value.char;
    if ('tag' in value && 'val' in value) return toJson(value.val);
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, toJson(field)]));
  };
  return toJson(parseEDNString(edn, { mapAs: 'object', keywordAs: 'string', listAs: 'array', setAs: 'array' }));
}

const word = fc.stringMatching(/^[a-z][a-z-]{0,6}[?!]?$/).filter((text) => !['nil', 'true', 'false'].includes(text));
const text = fc.stringMatching(/^([a-zé ;,(){}[\]#:]|\\n|\\t|\\"|\\\\){0,8}$/);
const blank = fc.constantFrom(' ', ', ', '\n', ' ; a comment ) "\n', '\t');

const { edn } = fc.letrec<{ edn: string; list: string; map: string }>((tie) => ({
  edn: fc.oneof(
    { maxDepth: 4, depthSize: 'small' },
    fc.constantFrom('nil', 'true', 'false', '-0.5', '12.25', '3e2', '17N'),
    fc.integer().map(String),
    word,
    word.map((it) => `:${it}`),
    text.map((it) => `"${it}"`),
    tie('list'),
    tie('map'),
  ),
  list: fc
    .tuple(
      fc.constantFrom(['[', ']'], ['(', ')'], ['#{', '}'], ['#a/tag [', ']']),
      fc.array(tie('edn'), { maxLength: 4 }),
      blank,
    )
    .map(([[open, close], items, between]) => `${open}${items.join(between)}${close}`),
  map: fc
    .tuple(fc.uniqueArray(word, { maxLength: 3 }), fc.array(tie('edn'), { minLength: 3, maxLength: 3 }), blank)
    .map(([keys, values, between]) => `{${keys.map((key, at) => `:${key}${between}${values[at]}`).join(between)}}`),
}));

describe('an EDN value', () => {
  it('is parsed as the library parses it', async () => {
    await fc.assert(
      fc.property(edn, (source) => {
        expect(read(source)).toEqual(libraryRead(source));
      }),
      { numRuns: sampled(300) * runs },
    );
  });

  it.each<[string, Json]>([
    ['9007199254740993', '9007199254740993'], // a number would round it to …992
    ['-9007199254740993N', '-9007199254740993'],
    ['007', 7],
    ['+7', 7],
    ['1.5M', 1.5],
    ['1/3', '1/3'],
    ['##Inf', 'Inf'],
    ['1e999', '1e999'],
    [':a.b/c', 'a.b/c'],
    ['\\newline', '\n'],
    ['\\{', '{'],
    ['\\u00e9', 'é'],
    ['"\\u00e9\\101"', 'éA'],
    ['#inst "2020"', '2020'],
    ['[1 #_2 #_ #_ 3 4 5]', [1, 5]],
    ['{1 2, :b nil}', { '1': 2, b: null }],
  ])('%s', (source, value) => {
    expect(read(source)).toEqual(value);
  });

  it('may have a key named __proto__', () => {
    const map = read('{:__proto__ [1]}') as object;
    expect(Object.keys(map)).toEqual(['__proto__']);
    expect(Object.getPrototypeOf(map)).toBe(Object.prototype);
  });

  it('keeps the tag of an independent tuple', () => {
    const source = '{:value #jepsen.independent/tuple [1 2]} {:value [1 2], :other #jepsen.independent/tuple [1 2]}';
    expect([...readForms(source, 'x')].map(({ hasTuple }) => hasTuple)).toEqual([true, false]);
  });
});

describe('malformed EDN', () => {
  it.each([
    ['{:a "\\q"}', 'x:1: expected a valid escape sequence'],
    ['{:a 12x}', 'x:1: expected a number, found "12x"'],
    ['{:a @}', 'x:1: expected a value, found "@"'],
    ['{:a 1 :a 2}', 'x:1: expected each key once'],
    ['{:a 1\n :b}', 'x:1: expected a value for each key of the map that begins here'],
    ['{:a \\nothing}', 'x:1: expected a character'],
    ['[{:a #tag}]', 'x:1: expected a value after the tag'],
    ['{:a 1}\n#_', 'x:2: expected a value after the tag'],
    ['{:a : }', 'x:1: expected a name after `:`'],
    ['[{:a 1}] {:a 2}', 'x:1: expected nothing after the vector'],
    ['[{:a 1}] 3', 'x:1: expected nothing after the vector'],
    ['[[{:a 1}]]', 'x:1: expected a map'],
  ])('%j', (source, message) => {
    expect(() => readForms(source, 'x')).toThrow(HarnessError);
    expect(() => readForms(source, 'x')).toThrow(message);
  });

  it.each(['[', '(', '#{', '{:a ', '#_[', '#tag [', '{[1 2] '])(
    '100 000 of %j are refused, and overflow no stack',
    (open) => {
      expect(() => readForms(`\n{:value ${open.repeat(100_000)}`, 'x')).toThrow(
        `x:2: expected at most ${maxDepth} levels of nesting.`,
      );
    },
  );
});

import { expect, test } from 'vitest';
import { sampled } from '../../test/testing/sample.ts';
import { HarnessError } from '../core/util/errors.ts';
import { largeTextOf } from './formats/large-file.ts';
import { readOwn } from './formats/own.ts';
import { sourceOf } from './formats/source.ts';
import { damaged, pick, type Random, seeded } from './formats/testing/random-text.ts';
import { forEachLine } from './json-lines.ts';
import { problemOf } from './line-schema.ts';
import type { Text } from './text.ts';

const header =
  '{"t":"header","pitchpole":1,"target":"t","world":"sim","seed":1,"variant":{},"nodes":[],"concurrency":1,"workload":"w","schedule":[]}';

const strings = { usual: ['"n1"', '"read"', '""', '"é😀 }"'], unusual: ['"a\\"b"', '"\\u0041"', '"a\\nb"'] };
const integers = { usual: ['0', '7', '42', '-12', '3000000000'], unusual: ['-0', '9007199254740991', '1e3', ' 1'] };
const others = { usual: ['null', 'true', 'false', '[]', '{"a":1}'], unusual: ['1.5', '9007199254740993', '[ 1 ]'] };

const oneOf = (random: Random, { usual, unusual }: typeof strings): string =>
  pick(random, random(30) === 0 ? unusual : usual);

function valueText(random: Random, depth = 0): string {
  if (depth > 2 || random(3) > 0) return oneOf(random, pick(random, [strings, integers, integers, others]));
  return `[${Array.from({ length: random(5) }, () => valueText(random, depth + 1)).join(pick(random, [',', ',', ', ']))}]`;
}

/** A valid history, in which some operations never return. */
function linesOf(random: Random): string[] {
  const lines = [header];
  const open: number[] = [];
  const maybe = (field: string): string => (random(2) === 0 ? field : '');
  const string = (): string => oneOf(random, strings);
  for (let index = 0, time = 0; index < 20; time += pick(random, [0, 1, 2 ** 30])) {
    const at = `"at":${time}${random(30) === 0 ? '.0' : ''}`;
    if (open.length > 0 && random(2) === 0) {
      const completion = pick(random, [
        `"ok","output":${valueText(random)}`,
        `"${pick(random, ['fail', 'info'])}","error":${string()}${random(10) === 0 ? ',"more":1' : ''}`,
      ]);
      const [returning] = open.splice(random(open.length), 1);
      lines.push(`{"t":"return","index":${returning},${at},"completion":{"type":${completion}}}`);
      continue;
    }
    const caller = `"index":${index},"process":${oneOf(random, integers)},"node":${string()}`;
    const call = `"action":${string()}${maybe(`,"key":${string()}`)},"input":${valueText(random)}`;
    const phase = maybe(`,"phase":"${pick(random, ['main', 'final'])}"`);
    lines.push(`{"t":"invoke",${caller},${call}${phase},${at}${maybe(`,"due":${oneOf(random, integers)}`)}}`);
    open.push(index++);
  }
  return lines;
}

const mistakes: readonly ((line: string, random: Random) => string)[] = [
  (line) => line,
  (line, random) => damaged(random, line),
  (line, random) => line.slice(0, random(line.length)),
  (line) => `${line}\n${line}`,
  (line) => line.replace('"index":', '"index":-'),
  (line) => line.replace(/"at":\d+/, '"at":-1'),
  (line, random) => line.replace(pick(random, [/(?<="key":)"[^"]*"/, /(?<="due":)\d+/, /"main"|"ok"/]), 'null'),
  (line, random) => line.replace(pick(random, [/(?<="key":")[^"]*"/, /(?<="due":)\d+/, /(?<="output":)\w+/]), ''),
];

function fileOf(random: Random): Buffer {
  const lines = linesOf(random);
  const at = 1 + random(lines.length - 1);
  lines[at] = pick(random, mistakes)(lines[at] as string, random);
  const text = `${pick(random, ['', '\uFEFF'])}${[...lines, ''].join(pick(random, ['\n', '\n', '\r\n']))}`;
  return Buffer.from(random(4) === 0 ? text.slice(0, -random(50) - 1) : text);
}

function outcome(text: Text): unknown {
  try {
    return readOwn(text, 'file');
  } catch (error) {
    if (error instanceof HarnessError) return error.message;
    throw error;
  }
}

test('a file in chunks gives the same history or error as its whole text, which only JSON.parse reads', () => {
  const kinds = new Set<string>();
  for (let seed = 1; seed <= sampled(400); seed++) {
    const bytes = fileOf(seeded(seed));
    const { text } = sourceOf(bytes, 'file') as { readonly text: string };
    const large = largeTextOf(bytes, 'file', { chunkSize: 100 });
    // A damaged beginning may be taken for another format.
    if (large?.format !== 'pitchpole') continue;
    const whole = outcome(text);
    kinds.add(typeof whole);
    expect(outcome(large.chunks), `seed ${seed}`).toStrictEqual(whole);
  }
  expect([...kinds].sort()).toEqual(['object', 'string']);
});

test('most of the random lines are read without JSON.parse, and those are valid', () => {
  const lines = linesOf(seeded(1));
  const problems: (string | undefined)[] = [];
  forEachLine(
    [`${lines.join('\n')}\n`],
    () => {},
    (line) => problems.push(problemOf(line)),
  );
  expect(problems.length).toBeGreaterThan(lines.length / 2);
  expect(new Set(problems)).toEqual(new Set([undefined]));
});

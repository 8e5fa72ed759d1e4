/** Compares the built-in reader with Docker Compose. */
import { delimiter, dirname } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HarnessError } from '#harness/core/util/errors';
import { type ResolveOptions, resolveProject } from './index.ts';
import { hasCompose, listFixtures, testEnvironment } from './testing/fixtures.ts';
import { INVALID } from './testing/invalid.ts';
import { serviceWith, writeProject } from './testing/scratch.ts';

const environment = { ...testEnvironment(), SET: 'a$B', EMPTY: '' };

function expectAgreement(files: readonly string[], options: ResolveOptions = { environment }): void {
  const builtIn = resolveProject(files, { ...options, resolver: 'built-in' });
  expect({ ...builtIn, resolver: 'compose' }).toStrictEqual(resolveProject(files, { ...options, resolver: 'compose' }));
}

const tokens = (choices: readonly string[], maxLength: number) =>
  fc.string({ unit: fc.constantFrom(...choices), minLength: 1, maxLength });
const sequence = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((texts) => texts.join(''));
const words = (text: string) => text.split('|');
const quote = (text: string) => JSON.stringify(text);

const template = tokens(
  words(`$|$$|\${SET|\${EMPTY|\${UNSET|$SET|\${SET}|\${UNSET:-|}|}|}|{|:-|-|:+|+|:?|?|x| |\n|5`),
  8,
);
const envValue = tokens(words(`x| |#| #|"|'|\\|\\n|\\"|\\'|\\\\|\\$|\\0101|\\01|$SET|\${K}|$$|=|\t|\r|\n|é`), 4);
const envLine = sequence(
  fc.constantFrom('', '', 'export ', '\t', '# '),
  fc.constantFrom('K', 'L', 'SET', 'a.b', 'export'),
  fc.constantFrom('=', '=', ' = ', ': ', '\n'),
  fc.tuple(fc.constantFrom('', '"', "'"), envValue).map(([mark, value]) => mark + value + mark),
  fc.constantFrom('\n', '\r\n', ' # comment\n'),
);

/** A line of a service, in which `@` stands for the path of `envFile`. */
interface Case {
  readonly line: string;
  readonly envFile?: string;
}
const lines = (text: fc.Arbitrary<string>, line: (text: string) => string) =>
  text.map((value) => ({ line: line(value) }));

const GENERATORS: Record<string, fc.Arbitrary<Case>> = {
  templates: lines(template, (text) => `environment: { V: ${quote(text)} }`),
  'env files': sequence(envLine, envLine).map((envFile) => ({ line: 'env_file: @', envFile })),
  commands: lines(
    tokens(words(`a|b| | |"|'|\\|\\n|\t|""|"a b"|'a\\'|$$(a b)|\`a b\`|#`), 6),
    (text) => `command: ${quote(text)}`,
  ),
  'YAML scalars': lines(
    tokens(words('0|1|7|9|00|_|.|e|-|+|x|b|o|f|123456789'), 5),
    (text) => `labels:\n      v: ${text}`,
  ),
  durations: lines(
    tokens(words('1s|90s|0.5m|61m|1.25h|2d|7ms|.001s|3us|0ns'), 3),
    (text) => `stop_grace_period: ${text}`,
  ),
};

function projectOf(cases: readonly Case[]): string {
  const services = cases.map(
    ({ line }, index) => `  s${index}:\n    image: a\n    ${line.replace('@', `${index}.env`)}\n`,
  );
  const envFiles = cases.flatMap(({ envFile }, index) => (envFile === undefined ? [] : [[`${index}.env`, envFile]]));
  return writeProject({ 'compose.yaml': `services:\n${services.join('')}`, ...Object.fromEntries(envFiles) });
}

function accepts(resolver: 'compose' | 'built-in', generated: Case): boolean {
  try {
    resolveProject([projectOf([generated])], { environment, resolver });
    return true;
  } catch (error) {
    if (error instanceof HarnessError) return false;
    throw error;
  }
}

describe.skipIf(!hasCompose('the comparison of the built-in reader with Docker Compose'))('the built-in reader', () => {
  const fixtures = listFixtures();
  const needsCompose = ({ name }: { name: string }) => name.startsWith('needs-compose-');

  test.each(fixtures.filter((fixture) => !needsCompose(fixture)))(
    'agrees with Compose on $name',
    ({ files, options }) => expectAgreement(files, options),
  );

  test.each(fixtures.filter(needsCompose))('refuses $name, which Compose resolves', ({ files, options }) => {
    expect(resolveProject(files, { ...options, resolver: 'compose' }).project).toHaveProperty('services.api');
    expect(() => resolveProject(files, { ...options, resolver: 'built-in' })).toThrow(HarnessError);
  });

  test.each(Object.entries(GENERATORS))('agrees with Compose on generated %s', async (_, generator) => {
    // One invalid case would fail the whole project, so Compose gets those that the built-in reader accepts.
    const drawn = await fc.sample(generator, { seed: 1, numRuns: 300 });
    const cases = drawn.filter((generated) => accepts('built-in', generated));
    expect(cases.length).toBeGreaterThan(75);
    expectAgreement([projectOf(cases)]);
  });

  test('refuses only templates that Compose rejects', async () => {
    const cases = await fc.sample(GENERATORS.templates as fc.Arbitrary<Case>, { seed: 2, numRuns: 30 });
    const refused = cases.filter((generated) => !accepts('built-in', generated));
    expect(refused.length).toBeGreaterThan(5);
    expect(refused.filter((generated) => accepts('compose', generated))).toEqual([]);
  });

  const text = `${serviceWith('env_file: a.env')}    hostname: |\n      first\n      last\n`;
  test.each([
    ['a byte order mark', (content: string) => `\ufeff${content}`],
    ['CRLF', (content: string) => content.replaceAll('\n', '\r\n')],
    ['no final line break', (content: string) => content.trimEnd()],
    ['a final comment without a line break', (content: string) => `${content}# end`],
  ])('agrees with Compose on files with %s', (_, save) =>
    expectAgreement([writeProject({ 'compose.yaml': save(text), 'a.env': save('A=1\nB="2\n3"\n') })]),
  );

  test('agrees with Compose on UTF-16, in a folder with a dollar sign', () => {
    const content = Buffer.from(`\ufeff${serviceWith('volumes: [./é:/data]')}`, 'utf16le');
    expectAgreement([writeProject({ 'a$b/compose.yaml': content })]);
  });

  test.each([{ COMPOSE_ENV_FILES: 'a.env,b.env' }, { COMPOSE_DISABLE_ENV_FILE: '1' }, { COMPOSE_PROFILES: '*' }])(
    'agrees with Compose under %o',
    (variables) => {
      const yaml = `${serviceWith('environment: [A, B]')}  b: { image: b, profiles: [debug] }`;
      const file = writeProject({ 'compose.yaml': yaml, '.env': 'A=default', 'a.env': 'A=1', 'b.env': 'B=$A' });
      expectAgreement([file], { environment: { ...environment, ...variables } });
    },
  );

  test.each(INVALID)('is right to report: %s', (_, content) => {
    const file = writeProject({ 'compose.yaml': content });
    expect(() => resolveProject([file], { environment, resolver: 'compose' })).toThrow('Docker Compose cannot resolve');
  });

  test('does not let Compose run git when pitchpole is offline', () => {
    const file = writeProject({
      'compose.yaml': 'include: ["https://example.invalid/shop.git"]',
      git: '#!/bin/sh\nexit 1',
    });
    const PATH = `${dirname(file)}${delimiter}${process.env.PATH}`;
    const resolve = (PITCHPOLE_OFFLINE: string) => () =>
      resolveProject([file], {
        environment: { ...environment, PATH, XDG_CACHE_HOME: dirname(file), PITCHPOLE_OFFLINE },
      });
    expect(resolve('1')).toThrow('pitchpole is offline');
    expect(resolve('')).toThrow(/exit status 1|failed to access repository/);
  });
});

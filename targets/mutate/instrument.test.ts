import { expect, it } from 'vitest';
import { instrument } from './instrument.ts';

const mutantsOf = async (...lines: readonly string[]) => {
  const { mutants } = await instrument([{ path: '/a/node.ts', text: lines.join('\n') }], () => 'node.ts');
  return mutants;
};

it('reports each mutant with its lines before and after', async () => {
  const mutants = await mutantsOf('export const isOver = (now: number, end: number) =>', '  now >= end;');
  expect(mutants.filter(({ kind }) => kind === 'EqualityOperator')).toEqual([
    {
      id: expect.any(String),
      file: 'node.ts',
      kind: 'EqualityOperator',
      place: { line: 2, column: 3, endLine: 2, endColumn: 13 },
      before: ['  now >= end;'],
      after: ['  now > end;'],
    },
    expect.objectContaining({ after: ['  now < end;'] }),
  ]);
});

it.each([
  "metrics.add('grants', 1 + 1);",
  "environment.metrics.set('waiting', queue.length > 0 ? 1 : 0);",
  "if (late) logger.warn('late: ' + (now - end));",
  "if (late) { console.log('late'); log.info(now - end); }",
  "environment.note('granted', { key, token: token + 1 });",
  "reply({ because: late ? 'late' : 'after ' + (now - end) });",
  'const node = { inspect: () => ({ waiting: queue.length > 0 }) };',
  'const node = { inspectChanged: () => (queue.length > 0 ? show() : undefined) };',
  "const type = 'granted';",
])('does not mutate diagnostics: %s', async (line) => {
  const kinds = (await mutantsOf(line)).map(({ after }) => after.join());
  // The object that contains the diagnostic is still mutated.
  expect(kinds.filter((after) => after !== 'reply({});' && after !== 'const node = {};')).toEqual([]);
});

it('mutates a log that is a data structure, and a condition that guards more than diagnostics', async () => {
  expect(await mutantsOf('log.append(term + 1);')).toHaveLength(1);
  expect((await mutantsOf("if (late) { metrics.add('late'); end(); }")).map(({ kind }) => kind)).toEqual([
    'ConditionalExpression',
    'ConditionalExpression',
    'BlockStatement',
    'CallExpression',
  ]);
});

it('marks a mutant as equivalent if a comment gives a reason', async () => {
  const mutants = await mutantsOf(
    '// Stryker disable next-line EqualityOperator: at the very end both are the same',
    'const isOver = now > end;',
  );
  const reason = 'at the very end both are the same';
  expect(new Set(mutants.map(({ kind, equal }) => `${kind}: ${equal}`))).toEqual(
    new Set(['ConditionalExpression: undefined', `EqualityOperator: ${reason}`]),
  );
  await expect(mutantsOf('// Stryker disable next-line all', 'const isOver = now > end;')).rejects.toThrow(
    'gives no reason',
  );
});

it('rejects a restore comment that Stryker would miss', async () => {
  const [begin, restore, rest] = [
    '{\n// Stryker disable all: equal\nlet a = 1 + 1;',
    '// Stryker restore all',
    'let b = 2 + 2;',
  ];
  await expect(mutantsOf(begin, restore, '}', rest)).rejects.toThrow(':4 is at the end of a block');
  expect((await mutantsOf(begin, '}', restore, rest)).at(-1)?.equal).toBeUndefined();
});

/** Which changes count as bugs, and how they are told. */
import { expect, it } from 'vitest';
import { instrument } from './instrument.ts';

const mutantsOf = async (...lines: readonly string[]) => {
  const { mutants } = await instrument([{ path: '/a/node.ts', text: lines.join('\n') }], () => 'node.ts');
  return mutants;
};

it('tells each change with the lines as they are and as they would be', async () => {
  const mutants = await mutantsOf('export const isOver = (now: number, end: number) =>', '  now >= end;');
  expect(mutants.filter(({ kind }) => kind === 'EqualityOperator')).toEqual([
    {
      ...{ id: expect.any(String), file: 'node.ts', kind: 'EqualityOperator' },
      place: { line: 2, column: 3, endLine: 2, endColumn: 13 },
      ...{ before: ['  now >= end;'], after: ['  now > end;'] },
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
])('leaves out what a node only tells: %s', async (line) => {
  const kinds = (await mutantsOf(line)).map(({ after }) => after.join());
  // The object that carries a text is more than the text.
  expect(kinds.filter((after) => after !== 'reply({});' && after !== 'const node = {};')).toEqual([]);
});

it('counts a log that is a data structure, and a condition whose body does more than tell', async () => {
  expect(await mutantsOf('log.append(term + 1);')).toHaveLength(1);
  expect((await mutantsOf("if (late) { metrics.add('late'); end(); }")).map(({ kind }) => kind)).toEqual([
    'ConditionalExpression',
    'ConditionalExpression',
    'BlockStatement',
  ]);
});

it('knows equal code by the comment beside it, which has to say why', async () => {
  const mutants = await mutantsOf(
    '// Stryker disable next-line EqualityOperator: at the very end both are the same',
    'const isOver = now > end;',
  );
  const reason = 'at the very end both are the same';
  expect(new Set(mutants.map(({ kind, equal }) => `${kind}: ${equal}`))).toEqual(
    new Set(['ConditionalExpression: undefined', `EqualityOperator: ${reason}`]),
  );
  await expect(mutantsOf('// Stryker disable next-line all', 'const isOver = now > end;')).rejects.toThrow(
    'does not say why',
  );
});

it('a restore that would leave the rest of the file without mutants is refused', async () => {
  const [begin, restore, rest] = [
    '{\n// Stryker disable all: equal\nlet a = 1 + 1;',
    '// Stryker restore all',
    'let b = 2 + 2;',
  ];
  await expect(mutantsOf(begin, restore, '}', rest)).rejects.toThrow(':4 ends a block');
  expect((await mutantsOf(begin, '}', restore, rest)).at(-1)?.equal).toBeUndefined();
});

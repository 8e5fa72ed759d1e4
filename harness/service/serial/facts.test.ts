import { expect, test } from 'vitest';
import type { Json } from '../../core/model/types.ts';
import { cleaner, factsOfChanges } from './facts.ts';
import { assess, differencesFrom, type Observation, type Reference } from './references.ts';

const factsOf = (
  key: string,
  before: readonly Json[],
  after: readonly Json[],
  source: 'store' | 'provider' = 'store',
) => {
  const changes = [before, after].flatMap((rows, index) =>
    rows.map((row) => ({ table: 't', row, isNew: index === 1 })),
  );
  return factsOfChanges('at once', source, changes, cleaner('buy-', new Map([[key, '<name>']])));
};
const textOf = (...args: Parameters<typeof factsOf>) =>
  factsOf(...args).map(({ path, aspect, value }) => `${path} ${aspect} ${value}`);

test('names, times, random IDs and the versions of a row in between leave no trace', () => {
  const row = (n: number, at: string) => ({ owner: 'BUY-100001', data: { n, at }, ttl: 60 - n });
  const [first, second, third] = [
    row(1, '2026-01-01 10:00:00+00'),
    row(3, '2026-01-01T10:00:01Z'),
    row(5, '1767261602000'),
  ];
  expect(textOf('buy-100001', [first, second], [second, third])).toEqual([
    '.data.n sum 4',
    '.data.n added 5',
    '.data.n removed 1',
  ]);
  expect(textOf('buy-100001', [first], [first])).toEqual([]);
  expect(
    textOf(
      'buy-100002',
      [],
      [{ a: 'buy-100002', b: 'buy-100001', c: `http://127.0.0.1:33083/${'f'.repeat(24)}`, order_id: 7 }],
    ),
  ).toEqual([
    ' count 1',
    '.a added <name>',
    '.b added <earlier>',
    '.c added http://<address>/<id>',
    '.order_id added 7',
  ]);
});

const charged = (amounts: readonly number[], source?: 'store' | 'provider', accepted = true): Observation => ({
  accepted: [accepted],
  stages: ['at once'],
  operations: [],
  facts: factsOf(
    '',
    [],
    amounts.map((amount) => ({ amount, receipt: `r${receipts++}` })),
    source,
  ),
});
let receipts = 0;
const referenceOf = (perform: () => Observation): Reference => ({
  name: 'serial',
  runs: [],
  perform: async () => perform(),
});

test.each([
  ['same', [5], 'provider', true],
  ['visible', [5, 5], 'provider', true],
  ['visible', [6], 'provider', true],
  ['hidden', [5, 5], 'store', true],
  ['answers', [5], 'store', false],
] as const)('the assessment is %s for %j at a %s', async (kind, amounts, source, accepted) => {
  const reference = referenceOf(() => charged([5], source));
  expect(await assess(charged(amounts, source, accepted), [reference])).toMatchObject({ kind });
});

function differingPaths(serial: readonly Json[], trial: Json): string[] {
  const runWith = (row: Json): Observation => ({ ...charged([]), facts: factsOf('', [], [row]) });
  const reference = { ...referenceOf(() => charged([])), runs: serial.map(runWith) };
  return differencesFrom(reference, runWith(trial)).map(({ path }) => path);
}

test('the keys of a map by ID are not compared, but a new field beside the map is', () => {
  const rowOf = (id: string) => ({ acl: { [id]: { write: true } } });
  expect(differingPaths(['kUbdMOK', 'ThTBbGU'].map(rowOf), { ...rowOf('FpJjklb'), locked: true })).toEqual(['.locked']);
});

test('a text that happens to have only digits is not a sum, but a number in place of null is', () => {
  expect(differingPaths([{ prefix: '4a1f' }, { prefix: 'c072' }], { prefix: '4139' })).toEqual([]);
  expect(textOf('', [], [{ path: '00010009' }])).toEqual([' count 1', '.path added 00010009']);
  expect(differingPaths([{ fee: null }, { fee: null }], { fee: 5 })).toEqual(['.fee', '.fee']);
});

import { expect, test } from 'vitest';
import { type ContractCall, defineService, index } from '../../api/index.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { problemsIn } from './simulated.ts';

const route =
  <Result>(name: string) =>
  ({ key, input, post }: ContractCall<Json>) =>
    post<Result>(`/${name}`, { key, input });

const bulk = ['writeMany', 'deleteMany', 'clear', 'rollBack'];

const tableWith = (BUG: string) =>
  defineService({
    name: 'table',
    programs: { app: { entry: new URL('./table.mjs', import.meta.url), ports: [80], environment: { BUG } } },
    implements: index({
      lag: 'none',
      survives: 'nothing',
      client: {
        write: route('write'),
        read: route('read'),
        find: route('find'),
        ...Object.fromEntries(bulk.map((name) => [name, route(name)])),
      },
    }),
  });

test('passes a table with all bulk operations', async () => {
  expect(await problemsIn(tableWith('none'))).toEqual([]);
});

test.each([
  ['writeMany', 'bulk-writes'],
  ['deleteMany', 'bulk-deletes'],
  ['clear', 'table-cleared'],
  ['rollBack', 'rolled-back'],
])('finds an index that misses %s in %s', async (bug, scenario) => {
  expect(await problemsIn(tableWith(bug), scenario)).toContainEqual(expect.stringMatching(/: [a-z-]+$/));
});

import { expect, test } from 'vitest';
import { listIn } from './clients.ts';

test.each([[[]], [[0, [1, 2]]]])('the list %j of a response is returned', (ids) => {
  expect(listIn({ ids }, 'ids')).toEqual(ids);
});

test.each([null, {}, { ids: 3 }, { ids: [1, null] }])('the response %j is refused', (body) => {
  expect(() => listIn(body, 'ids')).toThrow('no valid list `ids`');
});

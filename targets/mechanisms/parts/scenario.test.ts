import { expect, test } from 'vitest';
import { often, within } from './scenario.ts';

test('durations may be text', () => {
  expect(within('500ms', '1s')).toEqual(within(500, 1000));
  expect(often('kill', {}, ['1s', '2s'])).toEqual(often('kill', {}, within(1000, 2000)));
});

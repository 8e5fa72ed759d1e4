import { expect, test } from 'vitest';
import type { Json } from '../../../harness/core/model/types.ts';
import { act, type RowAction } from './versions.ts';

test('a row knows that a transaction was settled, when its version is long gone', () => {
  let row: Json | undefined;
  const ask = (action: RowAction) => {
    const done = act(row, action, 2);
    row = done.row ?? row;
    return done.answer;
  };
  for (const start of [10, 20, 30]) {
    ask({ do: 'lock', start, primary: 'a', value: start });
    ask({ do: 'settle', start, at: start + 1 });
  }
  expect(ask({ do: 'look', at: 15 })).toEqual({ tooOld: true });
  expect(ask({ do: 'outcome', start: 10, force: true })).toEqual({ settledAt: 11 });
});

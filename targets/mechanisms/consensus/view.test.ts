import { expect, it } from 'vitest';
import { append, entry, replica } from './replica.fixture.ts';

it('reports each change to the invariants once, and nothing if a message changes nothing', () => {
  const { receive, changedState, sync } = replica();
  receive('n2', append(1, 0, 0));
  expect(changedState()).toMatchObject({ term: 1, lastIndex: 0 });
  receive('n2', append(1, 0, 0));
  expect(changedState()).toBeUndefined();
  receive('n2', append(1, 0, 0, [entry(1, 1)]));
  expect(changedState()).toMatchObject({ lastIndex: 1, acknowledged: 0 });
  sync();
  expect(changedState()).toMatchObject({ acknowledged: 1 });
  // The same number of entries, but different ones.
  receive('n3', append(2, 0, 0, [entry(1, 2)]));
  expect(changedState()).toMatchObject({ term: 2, lastIndex: 1, terms: [[1, 2]] });
});

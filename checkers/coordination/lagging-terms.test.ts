import { expect, it } from 'vitest';
import type { History } from '../../harness/core/model/types.ts';
import { splitBrain } from './split-brain.ts';

it.each([
  ["shows its predecessor's term for a moment", [0, 0, 2, 2, 3, 3], 'valid'],
  ["stays in its predecessor's term", [0, 0, 2, 2, 2, 2], 'invalid'],
  ["leads its predecessor's term, steps down and wins again", [0, 2, 2, 0, 3, 3], 'invalid'],
])('a new leader of a service that %s', (_, terms, valid) => {
  const observations = terms.flatMap((term, index) => [
    { at: index * 1e8, node: 'n1', ...(index < 2 && { leads: { term: 2 } }) },
    { at: index * 1e8, node: 'n2', ...(term > 0 && { leads: { term } }) },
  ]);
  const history = { header: { checkers: [] }, observations, events: [], operations: [], faults: [] };
  expect(splitBrain({ signs: 2 }).check(history as unknown as History).valid).toBe(valid);
});

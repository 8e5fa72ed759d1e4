// Invalid histories of a queue, a stack and a priority queue, each with a valid variant that differs in one number. The
// size of each core is checked too, because users read it.
import { describe, expect, it } from 'vitest';
import { collections, parseHistory } from '../testing/collections.ts';

/** The violation, the history, the size of its core, and the valid variant. */
type Example = readonly [wrong: string, history: string, core: number, same: string];

const always: readonly Example[] = [
  ['a value that was never inserted', '+1@0-1 -2@2-3', 1, '+1@0-1 -1@2-3'],
  ['a value removed twice', '+1@0-1 -1@2-3 -1@4-5', 2, '+1@0-1 -1@2-3 -@4-5'],
  ['a value removed before its insertion', '+1@4-5 -1@2-3', 2, '+1@3-5 -1@2-3'],
  ['a value removed before a lost insertion of it', '+1@4- -1@2-3', 2, '+1@3- -1@2-3'],
  ['an empty removal while a value is present', '+1@0-1 -@2-4 -1@5-6', 3, '+1@0-1 -@2-4 -1@4-6'],
  ['an empty removal while a value is present for good', '+1@0-1 -@2-4', 2, '+1@0-2 -@2-4'],
  ['an empty removal before a lost removal', '+1@0-1 -@2-3 -?@4-', 3, '+1@0-1 -@2-3 -?@3-'],
];

const inTurn: Example = [
  'an empty removal while two values are present in turn',
  '+1@0-1 +2@2-3 -@2-7 -1@4-5 -2@8-9',
  5,
  '+1@0-1 +2@2-3 -@2-7 -1@4-5 -2@7-9',
];

const examples: Record<keyof typeof collections, readonly Example[]> = {
  queue: [
    ['the second value dequeued first', '+1@0-1 +2@2-3 -2@4-5 -1@6-7', 4, '+1@0-2 +2@2-3 -2@4-5 -1@6-7'],
    ['the first value skipped', '+1@0-1 +2@2-3 -2@4-5', 3, '+1@0-2 +2@2-3 -2@4-5'],
    ['a lost dequeue too late to take the first value', '+1@0-1 +2@2-3 -2@4-5 -?@6-', 4, '+1@0-1 +2@2-3 -2@4-5 -?@5-'],
    inTurn,
  ],
  stack: [
    ['the lower value popped first', '+1@0-1 +2@2-3 -1@4-5 -2@6-7', 4, '+1@0-1 +2@2-3 -1@4-6 -2@6-7'],
    ['a value popped from below one that stays', '+1@0-1 +2@2-3 -1@4-5', 3, '+1@0-2 +2@2-3 -1@4-5'],
    ['a lost pop too late to take the upper value', '+1@0-1 +2@2-3 -1@4-5 -?@6-', 4, '+1@0-1 +2@2-3 -1@4-5 -?@5-'],
    [
      'three values that conflict only together',
      '+1@3-6 +2@0-4 +3@1-2 -1@10-11 -2@8-9 -3@5-7',
      6,
      '+1@3-6 +2@0-4 +3@1-2 -1@9-11 -2@8-9 -3@5-7',
    ],
  ],
  'priority-queue': [
    ['the larger value extracted first', '+1@0-1 +2@2-3 -2@4-5 -1@6-7', 4, '+1@0-1 +2@2-3 -2@4-6 -1@6-7'],
    inTurn,
    ['a value extracted while a smaller one stays', '+1@0-1 +2@2-3 -2@4-5', 3, '+1@0-4 +2@2-3 -2@4-5'],
    [
      'a lost extract too late to take the smaller value',
      '+1@0-1 +2@2-3 -2@4-5 -?@6-',
      4,
      '+1@0-1 +2@2-3 -2@4-5 -?@5-',
    ],
    [
      'three values that conflict only together',
      '+1@3-4 +2@2-6 +3@0-1 -1@7-9 -2@10-11 -3@5-8',
      6,
      '+1@3-4 +2@2-7 +3@0-1 -1@7-9 -2@10-11 -3@5-8',
    ],
  ],
};

describe.each(Object.entries(collections))('a %s', (name, collection) => {
  const { decide } = collection.model;
  it.each([...always, ...examples[name as keyof typeof examples]])(
    'rejects %s, and accepts the variant',
    (_, history, core, twin_) => {
      const decision = decide?.(parseHistory(collection, history));
      expect(decision).toMatchObject({ verdict: 'invalid' });
      expect(decision?.verdict === 'invalid' && decision.core).toHaveLength(core);
      expect(decide?.(parseHistory(collection, twin_))).toMatchObject({ verdict: 'valid' });
    },
  );

  it('is not blocked by a lost insertion whose value is never removed', () => {
    expect(decide?.(parseHistory(collection, '+1@0- +2@1-2 -2@3-4 -@5-6'))).toEqual({
      verdict: 'valid',
      order: [1, 2, 3],
    });
  });

  it('includes a lost removal that must have taken effect', () => {
    expect(decide?.(parseHistory(collection, '+1@0-1 -?@2- -@4-5'))).toEqual({ verdict: 'valid', order: [0, 1, 2] });
  });

  it('supports values of any type', () => {
    const values = ['1', 1, { b: [1], a: '1' }];
    const operations = values.flatMap((value, i) => [
      { process: 0, input: { ...(collection.insert(0) as object), value }, call: 4 * i, return: 4 * i + 1 },
      {
        process: 0,
        input: collection.remove,
        output: structuredClone(value) as never,
        call: 4 * i + 2,
        return: 4 * i + 3,
      },
    ]);
    const given = name === 'priority-queue' ? operations.slice(0, 4) : operations;
    expect(decide?.(given)).toEqual({ verdict: 'valid', order: given.map((_, op) => op) });
  });
});

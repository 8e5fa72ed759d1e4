/** Catches a change to a mechanism that breaks `bench/published-bugs.ts`, which otherwise runs only at night. */
import { expect, test } from 'vitest';
import { editedFiles, oneEdit } from '../bench/published-bugs/bug.ts';
import { sets } from '../bench/published-bugs/sets.ts';

const bugs = Object.entries(sets).flatMap(([set, goal]) =>
  Object.entries(goal.bugs).flatMap(([mechanism, list]) => list.map((bug) => ({ set, mechanism, ...bug }))),
);

test.each(bugs)('$mechanism/$name of the set $set still applies', ({ mechanism, ...bug }) => {
  expect(editedFiles(mechanism, bug).size).toBeGreaterThan(0);
});

test.each([
  { problem: 'a missing file', file: 'gone.ts', from: 'const' },
  { problem: 'missing text', file: 'lock.ts', from: 'no such text' },
  { problem: 'text that occurs more than once', file: 'lock.ts', from: 'const' },
])('an edit of $problem does not apply', ({ file, from }) => {
  expect(() => editedFiles('lock', oneEdit('stale', '', { file, from, to: '' }))).toThrow('no longer applies');
});

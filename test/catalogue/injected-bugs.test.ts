/** Catches a change to a mechanism that breaks `bench/bugs.ts`, which otherwise runs only in the soak job. */
import { expect, test } from 'vitest';
import { editedFiles } from '../../bench/bugs/bug.ts';
import { loadBugs } from '../../bench/bugs/sets.ts';

const bugs = await loadBugs();

test.each(bugs)('$mechanism/$bug.name still applies', ({ mechanism, bug }) => {
  expect(editedFiles(mechanism, bug).size).toBeGreaterThan(0);
});

test('no two bugs have the same name or make the same change', () => {
  const names = bugs.map(({ mechanism, bug }) => `${mechanism}/${bug.name}`);
  const changes = bugs.map(({ mechanism, bug }) => [...editedFiles(mechanism, bug)].join());
  for (const keys of [names, changes])
    expect(names.filter((_, index) => keys.indexOf(keys[index] ?? '') < index)).toEqual([]);
});

test.each([
  { problem: 'a missing file', file: 'gone.ts', from: 'const' },
  { problem: 'missing text', file: 'lock.ts', from: 'no such text' },
  { problem: 'text that occurs more than once', file: 'lock.ts', from: 'const' },
])('an edit of $problem does not apply', ({ file, from }) => {
  expect(() => editedFiles('lock', { edits: [{ file, from, to: '' }] })).toThrow('no longer applies');
});

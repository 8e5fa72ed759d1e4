/** Catches a change to a mechanism that breaks `bench/published-bugs.ts`, which otherwise runs only at night. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { published } from '../bench/published-bugs/published.ts';
import { subtle } from '../bench/published-bugs/subtle.ts';

const bugs = [...Object.entries(published), ...Object.entries(subtle)].flatMap(([mechanism, list]) =>
  list.map((bug) => ({ mechanism, ...bug })),
);

test.each(bugs)('each edit of $mechanism/$name matches exactly once', ({ mechanism, edits }) => {
  // A later edit of a file applies to the result of the earlier ones.
  const edited = new Map<string, string>();
  for (const { file, from, to } of edits) {
    const path = new URL(`../targets/mechanisms/${mechanism}/${file}`, import.meta.url);
    const parts = (edited.get(file) ?? readFileSync(path, 'utf8')).split(from);
    expect(parts.length - 1, `occurrences of ${JSON.stringify(from)} in ${file}`).toBe(1);
    edited.set(file, parts.join(to));
  }
});

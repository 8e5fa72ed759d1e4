/** The bugs in bench/published-bugs are text replacements, so a refactoring of a mechanism can silently invalidate them. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { circuitBreaker } from '../bench/published-bugs/circuit-breaker.ts';
import { consensus } from '../bench/published-bugs/consensus.ts';
import { lock } from '../bench/published-bugs/lock.ts';
import { subtle } from '../bench/published-bugs/subtle.ts';

const edits = [{ consensus, lock, 'circuit-breaker': circuitBreaker }, subtle]
  .flatMap((group) => Object.entries(group))
  .flatMap(([mechanism, bugs]) =>
    bugs.flatMap((bug) => bug.edits.map((edit) => ({ mechanism, bug: bug.name, ...edit }))),
  );

test.each(edits)('$mechanism/$bug matches $file exactly once', ({ mechanism, file, from }) => {
  const source = readFileSync(new URL(`../targets/mechanisms/${mechanism}/${file}`, import.meta.url), 'utf8');
  expect(source.split(from).length - 1, from).toBe(1);
});

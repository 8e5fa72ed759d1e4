/**
 * Chooses the tests for a change. Nearly every test imports `harness/core` in the end, so the whole import graph would choose them
 * all. Instead, the nearest tests are taken until their estimated time is used up.
 */
import { posix } from 'node:path';
import type { Importers } from './importers.ts';

export interface Selection {
  readonly selected: readonly string[];
  /** Related tests that did not fit into the time, nearest first. */
  readonly overBudget: readonly string[];
  /** Related tests that need containers or belong to the release suite or the soak job. */
  readonly tooSlow: readonly string[];
  /** Changed files for which no test was selected. */
  readonly untested: readonly string[];
  /** The number of all test files. */
  readonly total: number;
}

/** Rough averages for a file, in seconds. The first that matches applies. */
const estimates = [
  { name: /\.e2e\.test\.ts$/, seconds: 30 },
  { name: /^test\//, seconds: 10 },
  { name: /./, seconds: 3 },
];
const budgetSeconds = 60;

/** They read the pages and the doc comments, but import neither. */
const testsOfDocs = ['test/docs/docs.test.ts', 'test/docs/reference.test.ts'];

export const isEndToEnd = (file: string): boolean => file.endsWith('.e2e.test.ts');

export function selectTests(changed: readonly string[], files: readonly string[], importers: Importers): Selection {
  const tests = files.filter(isTest);
  const rings = changed.map((file) => ringsAround(file, tests, importers));
  const ringCount = Math.max(0, ...rings.map(({ length }) => length));
  // The files take turns, so that one with many tests does not use up the time of the others.
  const related = [
    ...new Set(Array.from({ length: ringCount }, (_, ring) => inTurns(rings.map((own) => own[ring] ?? []))).flat()),
  ];
  const required = new Set(rings.flatMap(([own = []]) => own));
  const selected: string[] = [];
  const overBudget: string[] = [];
  let seconds = 0;
  for (const test of related.filter((name) => !isTooSlow(name))) {
    if (required.has(test) || seconds + estimateOf(test) <= budgetSeconds) {
      selected.push(test);
      seconds += estimateOf(test);
    } else overBudget.push(test);
  }
  const untested = changed.filter((_, index) => !rings[index]?.flat().some((test) => selected.includes(test)));
  return { selected, overBudget, tooSlow: related.filter(isTooSlow), untested, total: tests.length };
}

/** The related tests of a file, in groups from the nearest to the farthest. Those of the first group run whatever they cost. */
function ringsAround(file: string, tests: readonly string[], importers: Importers): (readonly string[])[] {
  const ownTests = (source: string): string[] => tests.filter((test) => stemOf(test) === stemOf(source));
  const usersOf = (source: string): readonly string[] => importers.get(source) ?? [];
  if (isTest(file)) return [tests.filter((test) => test === file)];
  if (file.endsWith('.md')) return [tests.filter((test) => testsOfDocs.includes(test))];
  const [neighbors = [], above = []] = testsAbove(file, tests);
  const modules = usersOf(file).filter((user) => !isTest(user));
  const near = [ownTests(file), usersOf(file).filter(isTest), namesakesOf(file, tests)];
  const far = [neighbors, modules.flatMap((module) => [...ownTests(module), ...usersOf(module).filter(isTest)]), above];
  // An end-to-end test needs a build, so one that is only loosely related comes last.
  const rings = [
    ...near,
    ...far.map((ring) => ring.filter((test) => !isEndToEnd(test))),
    far.flat().filter(isEndToEnd),
  ];
  return rings.map((ring) => ring.toSorted((a, b) => sharedDepth(b, file) - sharedDepth(a, file)));
}

/** The tests in `test/` that are named after the file or one of its folders, such as `test/contracts/lock.test.ts`. */
function namesakesOf(file: string, tests: readonly string[]): string[] {
  const names = stemOf(file).split('/');
  return tests.filter((test) => {
    const [top, group = '', ...rest] = stemOf(test).split('/');
    // The group must match too, because a name such as `cache` has several meanings.
    return top === 'test' && names.includes(group) && rest.some((name) => name !== group && names.includes(name, 1));
  });
}

/** The tests in the file's folder and in each folder above it, nearest first. A folder without tests is left out. */
function testsAbove(file: string, tests: readonly string[]): string[][] {
  const folder = posix.dirname(file);
  if (folder === '.') return [];
  const inFolder = tests.filter((test) => posix.dirname(test) === folder);
  return [...(inFolder.length > 0 ? [inFolder] : []), ...testsAbove(folder, tests)];
}

function inTurns(lists: readonly (readonly string[])[]): string[] {
  const longest = Math.max(0, ...lists.map(({ length }) => length));
  return Array.from({ length: longest }, (_, turn) => lists.flatMap((list) => list[turn] ?? [])).flat();
}

function sharedDepth(one: string, other: string): number {
  const names = other.split('/');
  return one.split('/').findIndex((name, index) => name !== names[index]);
}

const isTest = (file: string): boolean => file.endsWith('.test.ts');

const isTooSlow = (test: string): boolean => /\.(docker|release|soak)\.test\.ts$/.test(test);

const stemOf = (file: string): string => file.replace(/\.[^/]*$/, '');

const estimateOf = (test: string): number => estimates.find(({ name }) => name.test(test))?.seconds ?? 0;

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runSuite } from '#controller/suite/suite';
import { createStore } from '#harness/histories/store';
import type { FailurePattern, Target } from '../flaws.ts';
import * as registry from '../notebook.fixture.ts';
import { notebook, patterns } from '../notebook.fixture.ts';
import { addMarks, coverageOf } from './marks.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const pattern = patterns.find(({ title }) => title === 'reproduced') as FailurePattern;

const run = async (given: Target, all: readonly FailurePattern[] = [pattern]) => {
  const target = { ...given, patterns: all };
  return runSuite({
    patterns: [{ target, pattern }],
    world: 'sim',
    baseSeed: 7,
    seeds: 4,
    flags: { workers: 0 },
    version: '0',
    store: createStore(folder, 'run'),
    registry: { ...registry, targets: { notebook: target } },
    registryUrl: import.meta.url,
    environment: {},
  });
};

test('counts each run of the fixed variant once per mark, and ignores the buggy variant', async () => {
  const { coverage, findings } = await run({ ...notebook, marks: { restarted: 3, hurried: 1, drowned: 1 } });
  expect(findings[0]?.tests[0]?.buggy?.shown?.marks).toEqual(['hurried', 'restarted']);
  expect(coverage).toEqual([
    {
      target: 'notebook',
      marks: [
        { name: 'restarted', runs: 4, wanted: 3 },
        { name: 'hurried', runs: 0, wanted: 1 },
        { name: 'drowned', runs: 0, wanted: 1 },
      ],
    },
  ]);
});

test('there is no coverage if only some patterns were run', async () => {
  expect((await run({ ...notebook, marks: { restarted: 3 } }, patterns)).coverage).toBeUndefined();
});

test('there is no coverage without declared marks or without fixed runs', async () => {
  expect((await run(notebook)).coverage).toBeUndefined();
  expect(coverageOf([{ ...notebook, marks: { restarted: 1 } }], [])).toEqual([]);
});

test('counts add up by name', () => {
  expect(addMarks({ a: 1, b: 2 }, { b: 3, c: 4 })).toEqual({ a: 1, b: 5, c: 4 });
});

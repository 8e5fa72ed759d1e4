/** Runs suites of the notebook's patterns in a temporary folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { createStore } from '../../harness/histories/store.ts';
import type { FailurePattern } from '../../targets/catalogue/flaws.ts';
import * as registry from '../../targets/catalogue/notebook.fixture.ts';
import { notebook, patterns } from '../../targets/catalogue/notebook.fixture.ts';
import type { Finding, TestResult } from '../../targets/catalogue/results.ts';
import type { SuiteOptions } from './options.ts';
import { runSuite } from './suite.ts';

export let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

export const suite = (which: readonly FailurePattern[], change: Partial<SuiteOptions> = {}) =>
  runSuite({
    patterns: which.map((pattern) => ({ target: notebook, pattern })),
    world: 'sim',
    baseSeed: 0x5eed,
    seeds: 6,
    tries: 20,
    store: createStore(folder, 'run', { resumes: true }),
    registry,
    registryUrl: new URL('../../targets/catalogue/notebook.fixture.ts', import.meta.url).href,
    version: '0',
    environment: {},
    ...change,
    flags: { workers: 0, ...change.flags },
  });

export const named = (name: string): FailurePattern => patterns.find(({ title }) => title === name) as FailurePattern;
export const only = async (name: string, change: Partial<SuiteOptions> = {}) => {
  const { findings } = await suite([named(name)], change);
  const finding = findings[0] as Finding;
  return { finding, result: finding.tests[0] as TestResult };
};

/** Runs suites of the notebook's patterns in a temporary folder. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { encodeSuite } from '../core/codec/results.ts';
import type { Finding } from '../core/codec/stored.ts';
import type { FailurePattern } from '../core/model/target.ts';
import { createStore } from '../histories/store.ts';
import * as registry from '../run/notebook.fixture.ts';
import { notebook, patterns } from '../run/notebook.fixture.ts';
import type { SuiteOptions } from './options.ts';
import { runSuite } from './suite.ts';

export let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

export const resultOfSuite = (which: readonly FailurePattern[], change: Partial<SuiteOptions> = {}) =>
  runSuite({
    patterns: which.map((pattern) => ({ target: notebook, pattern })),
    world: 'sim',
    baseSeed: 0x5eed,
    seeds: 6,
    tries: 20,
    store: createStore(folder, 'run', { resumes: true }),
    registry,
    registryUrl: new URL('../run/notebook.fixture.ts', import.meta.url).href,
    workers: 0,
    version: '0',
    environment: {},
    ...change,
  });

/** The result as `--json` has it, which users rely on. */
export const suite = async (...args: Parameters<typeof resultOfSuite>) => encodeSuite(await resultOfSuite(...args));

export const named = (name: string): FailurePattern => patterns.find(({ title }) => title === name) as FailurePattern;
export const only = async (name: string, change: Partial<SuiteOptions> = {}) => {
  const { findings } = await suite([named(name)], change);
  const finding = findings[0] as Finding;
  return { finding, flaw: finding.flaws[0] as Finding['flaws'][number] };
};

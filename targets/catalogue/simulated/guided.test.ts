import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { SuiteOptions } from '#controller/suite/options';
import { readProgress } from '#controller/suite/progress';
import { runSuite } from '#controller/suite/suite';
import { createStore, readHistory } from '#harness/histories/store';
import { replay } from '#harness/run/replay';
import { originOf } from '../find-test.ts';
import type { FailurePattern } from '../flaws.ts';
import * as registry from '../notebook.fixture.ts';
import { notebook, patterns } from '../notebook.fixture.ts';
import type { TestResult } from '../results.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Its flaw shows in one of a few hundred runs. */
const seldom = patterns.find(({ title }) => title === 'seldom') as FailurePattern;

async function guidedSuite(change: Partial<SuiteOptions> = {}): Promise<TestResult> {
  const { findings } = await runSuite({
    patterns: [{ target: notebook, pattern: seldom }],
    world: 'sim',
    baseSeed: 0x5eed,
    seeds: 50,
    tries: 2000,
    store: createStore(folder, 'run', { resumes: true }),
    registry,
    version: '0',
    environment: {},
    registryUrl: new URL('../notebook.fixture.ts', import.meta.url).href,
    ...change,
    flags: { workers: 0, guided: true, ...change.flags },
  });
  return findings[0]?.tests[0] as TestResult;
}

/** The finding without anything that depends on timing. */
const comparable = ({ buggy, shown, shrunk, ...rest }: TestResult) => ({
  ...rest,
  hashes: [buggy?.shown?.hash, shown?.hash, shrunk?.run.hash],
  schedule: buggy?.shown?.schedule,
});

describe('a guided suite', () => {
  test('finds the flaw with a mutated schedule, which its history replays', async () => {
    const { outcome, buggy, because } = await guidedSuite();
    expect(outcome).toBe('PASS');
    expect(buggy?.shown?.schedule).toBeDefined();
    expect(because).toContain('(guided)');
    const file = join(folder, 'run', buggy?.shown?.file ?? '');
    const { header } = readHistory(file).history;
    expect(header.schedule).toEqual(buggy?.shown?.schedule);
    const lines: string[] = [];
    await replay({ ...originOf(header, registry), registries: registry, sink: (line) => lines.push(line) });
    expect(`${lines.join('\n')}\n`).toBe(readFileSync(file, 'utf8'));
  });

  test('does the same runs with any number of threads', { tags: 'release' }, async () => {
    expect(comparable(await guidedSuite({ flags: { workers: 2 } }))).toEqual(comparable(await guidedSuite()));
  });

  test('does the same runs when it is interrupted and resumed', async () => {
    const whole = await guidedSuite();
    const controller = new AbortController();
    await guidedSuite({ signal: controller.signal, progress: ({ all }) => all.done >= 70 && controller.abort() });
    const resume = readProgress(join(folder, 'run'));
    expect(resume.guided).toBe(true);
    expect(comparable(await guidedSuite({ resume }))).toEqual(comparable(whole));
  });
});

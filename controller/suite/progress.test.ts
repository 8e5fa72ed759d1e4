import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { NodeFactory } from '../../harness/core/model/node.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { createStore } from '../../harness/histories/store.ts';
import { gapsOf, type Intervals, lengthOf, withInterval } from '../../harness/loop/seeds/intervals.ts';
import type { FailurePattern, Target } from '../../targets/catalogue/flaws.ts';
import * as registry from '../../targets/catalogue/notebook.fixture.ts';
import { notebook, patterns } from '../../targets/catalogue/notebook.fixture.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import type { SuiteOptions, SuiteProgress } from './options.ts';
import { latestStopped, readProgress } from './progress.ts';
import { runSuite } from './suite.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

describe('intervals of seeds', () => {
  test('adjacent intervals merge in any order', () => {
    const done = (
      [
        [20, 25],
        [0, 5],
        [10, 20],
        [5, 10],
      ] as const
    ).reduce<Intervals>(withInterval, []);
    expect(done).toEqual([[0, 25]]);
    expect(lengthOf(done)).toBe(25);
  });

  test('the gaps are the remaining seeds', () => {
    const done: Intervals = [
      [5, 10],
      [20, 25],
    ];
    expect(gapsOf(done, 30)).toEqual([
      [0, 5],
      [10, 20],
      [25, 30],
    ]);
    expect(gapsOf(done, 25)).toEqual([
      [0, 5],
      [10, 20],
    ]);
    expect(gapsOf([[0, 30]], 30)).toEqual([]);
  });
});

/** Counts the runs of each variant. */
function counted() {
  const runs = { buggy: 0, fixed: 0 };
  const node: NodeFactory = (environment, settings) => {
    const inner = notebook.node?.(environment, settings) as ReturnType<NodeFactory>;
    return {
      ...inner,
      start() {
        // n1 restarts, but n3 starts exactly once per run.
        if (environment.self === 'n3') runs[settings.sync === false ? 'buggy' : 'fixed']++;
        inner.start();
      },
    };
  };
  const target: Target = { ...notebook, node };
  return { runs, target };
}

const named = (title: string): FailurePattern => patterns.find((pattern) => pattern.title === title) as FailurePattern;

const suite = (target: Target, pattern: FailurePattern, change: Partial<SuiteOptions>) =>
  runSuite({
    patterns: [{ target, pattern }],
    world: 'sim',
    baseSeed: 0x5eed,
    seeds: 45,
    overrides: { duration: 1.5e9 },
    store: createStore(folder, 'run', { resumes: true }),
    registry: { ...registry, targets: { notebook: target } },
    registryUrl: import.meta.url,
    version: '0',
    environment: {},
    ...change,
    flags: { workers: 0, ...change.flags },
  });

describe('an interrupted suite', () => {
  test('resumes with the same finding as an uninterrupted one', async () => {
    const whole = await suite(notebook, named('regressed'), {});
    expect(existsSync(join(folder, 'run', 'progress.json'))).toBe(false);

    const controller = new AbortController();
    const stopped = await suite(notebook, named('regressed'), {
      signal: controller.signal,
      progress: ({ all }) => all.done >= 15 && controller.abort(),
    });
    expect(stopped.findings[0]?.tests[0]?.failure).toBe('violation');
    expect(stopped.interrupted).toBe(true);

    const resume = readProgress(join(folder, 'run'));
    const seen: SuiteProgress[] = [];
    const resumed = await suite(notebook, named('regressed'), { resume, progress: (progress) => seen.push(progress) });
    const comparable = ({ findings }: SuiteResult) => {
      const { buggy, shown, shrunk: _, ...rest } = itemAt(itemAt(findings, 0).tests, 0);
      return { ...rest, buggy: [buggy?.tried, buggy?.shown?.hash], shown: shown?.hash };
    };
    expect(comparable(resumed)).toEqual(comparable(whole));
    expect(comparable(resumed)).toMatchObject({ failure: 'violation', tried: 45, inconclusive: 0 });
    const known = resume.tests['notebook/regressed regressed'];
    expect(seen[0]?.all.before).toBe(lengthOf(known?.done ?? []) + (known?.searched?.tried ?? 0));
    expect(seen[0]?.all.before).toBeGreaterThanOrEqual(15);
    expect(seen.at(-1)?.all.done).toBe(seen.at(-1)?.all.planned);
    expect(existsSync(join(folder, 'run', 'progress.json'))).toBe(false);
  });

  test('runs each seed of the fixed variant once, apart from the determinism check', async () => {
    const { runs, target } = counted();
    const controller = new AbortController();
    const change = { flags: { variant: 'fixed' } } as const;
    await suite(target, named('reproduced'), {
      ...change,
      signal: controller.signal,
      progress: ({ all }) => all.done >= 15 && controller.abort(),
    });
    const resume = readProgress(join(folder, 'run'));
    const done = lengthOf(resume.tests['notebook/reproduced unsynced']?.done ?? []);
    expect(done).toBeGreaterThanOrEqual(15);
    // Every twentieth seed is run twice.
    expect(runs.fixed).toBe(done + Math.ceil(done / 20));
    const { findings } = await suite(target, named('reproduced'), { ...change, resume });
    // One more run is recorded for the report.
    expect(runs.fixed).toBe(45 + 3 + 1);
    expect(findings[0]?.tests[0]).toMatchObject({ outcome: 'PASS', tried: 45 });
  });

  test('keeps its progress file small', async () => {
    const controller = new AbortController();
    await suite(notebook, named('alarmist'), {
      seeds: 100_000,
      tries: 1,
      signal: controller.signal,
      progress: ({ all }) => all.done >= 50 && controller.abort(),
    });
    const file = join(folder, 'run', 'progress.json');
    expect(statSync(file).size).toBeLessThan(200_000);
    expect(JSON.parse(readFileSync(file, 'utf8')).tests['notebook/alarmist alarmist'].done.length).toBe(1);
  });
});

describe('finding a run to resume', () => {
  test('picks the newest interrupted run', () => {
    expect(latestStopped(join(folder, 'nowhere'))).toBeUndefined();
    for (const id of ['a', 'b', 'c']) mkdirSync(join(folder, id));
    for (const id of ['a', 'b']) writeFileSync(join(folder, id, 'progress.json'), '{}');
    expect(latestStopped(folder)).toBe('b');
  });

  test('refuses a missing or malformed progress file', () => {
    expect(() => readProgress(folder)).toThrow(/cannot be resumed/);
    writeFileSync(join(folder, 'progress.json'), '{"pitchpole":2,"version":1}');
    expect(() => readProgress(folder)).toThrow(/cannot be read: version/);
    writeFileSync(join(folder, 'progress.json'), '{"ver');
    expect(() => readProgress(folder)).toThrow(/cannot be read/);
  });
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { milliseconds } from '../../harness/core/model/define.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { createStore, readHistory } from '../../harness/histories/store.ts';
import { replay } from '../../harness/run/replay.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import * as registry from '../../targets/catalogue/notebook.fixture.ts';
import { notebook, patternOf } from '../../targets/catalogue/notebook.fixture.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteProgress } from './options.ts';
import { folder, named, only, suite } from './suite.fixture.ts';

describe('every outcome', () => {
  test('PASS: the buggy variant fails as expected, and the fixed one passes on all seeds', async () => {
    const { finding, result } = await only('reproduced');
    expect(result.because).toMatch(
      /^the buggy variant failed with lost-write on seed 0x00005e\w\w; the fixed variant passed on 6 seeds$/,
    );
    expect(finding.outcome).toBe('PASS');
    expect(result).toMatchObject({ tried: 6, failedSeeds: [], inconclusive: 0 });
    expect(result.buggy?.shown).toMatchObject({
      valid: 'invalid',
      anomalies: ['lost-write'],
      variant: { sync: false },
    });
    expect(result.leastServed).toBeGreaterThan(0);
    expect(result.leastServed).toBeLessThanOrEqual(result.shown?.served ?? 0);
    expect(result.shown).toMatchObject({ valid: 'valid', seed: result.buggy?.shown?.seed, variant: { sync: true } });
    expect(result.operations).toBeGreaterThan(6 * 500);
    expect(result.faults).toBeGreaterThan(6);
  });

  test('FAIL: a flaw that does no harm', async () => {
    const { finding, result } = await only('harmless');
    expect(finding.outcome).toBe('FAIL');
    expect(result.because).toBe('the buggy variant did not fail with lost-write on 20 seeds');
    expect(result.buggy?.tried).toBe(20);
  });

  test('FAIL: an unexpected anomaly', async () => {
    const { result } = await only('other-anomaly');
    expect(result.failure).toBe('missed');
    expect(result.because).toMatch(/failed with lost-write instead of split-brain \(20 seeds tried\)$/);
  });

  test('FAIL: the signal does not fire in the buggy variant', async () => {
    const { result } = await only('silent');
    expect(result.failure).toBe('missed');
    expect(result.because).toMatch(/failed with lost-write, but the signal "s" did not fire/);
    expect(result.buggy?.shown?.anomalies).toEqual(['lost-write']);
  });

  test('FAIL: the signal fires in the fixed variant', async () => {
    const { result } = await only('alarmist');
    expect(result.failure).toBe('false-alarm');
    expect(result.because).toBe(
      'the signal "s" fired in the fixed variant on 6 of 6 seeds (first: 0x00005eed): always',
    );
  });

  test('FAIL: the fixed variant fails, and that run is kept', async () => {
    const { finding, result } = await only('regressed', { seeds: 12 });
    expect(finding.outcome).toBe('FAIL');
    expect(result.because).toMatch(/^the fixed variant failed with lost-write on \d+ of 12 seeds \(first: 0x0000/);
    expect(result.shown?.valid).toBe('invalid');
    expect(result.shown?.seed).toBe(result.failedSeeds[0]);
  });

  test('INCONCLUSIVE: the fixed variant is inconclusive', async () => {
    const { result } = await only('no-opinion');
    expect(result.outcome).toBe('INCONCLUSIVE');
    expect(result.because).toMatch(/inconclusive on 6 of 6 seeds \(first: 0x00005eed\): the checker threw: not today$/);
    expect(result.inconclusive).toBe(6);
  });

  test('ERROR: the error is reported, and the other patterns continue', async () => {
    const { findings } = await suite([named('crashed'), named('reproduced')]);
    expect(findings.map(({ outcome }) => outcome)).toEqual(['ERROR', 'PASS']);
    expect(findings[0]?.tests[0]?.because).toBe('seed 0x00005eed: There is no node n9. Name another.');
  });

  test('a pattern that does not run in this world is skipped with the reason', async () => {
    const { findings } = await suite([named('reproduced')], { world: 'docker' });
    expect(findings[0]).toMatchObject({ outcome: 'SKIPPED', skipped: 'runs only in sim', tests: [] });
  });

  test('a pattern without flaws is not a pass', async () => {
    const { findings } = await suite([patternOf('empty')]);
    expect(findings[0]).toMatchObject({ outcome: 'SKIPPED', skipped: 'has no flaws or controls' });
  });

  test('a control runs the fixed variant only, and must pass', async () => {
    const { scenario } = itemAt(named('harmless').flaws ?? [], 0);
    const pattern = { ...patternOf('controls'), controls: [{ name: 'control', about: 'no bug', scenario }] };
    const target = { ...notebook, patterns: [pattern] };
    const { findings } = await suite([], {
      patterns: [{ target, pattern }],
      registry: { ...registry, targets: { notebook: target } },
    });
    expect(findings[0]).toMatchObject({ outcome: 'PASS' });
    expect(findings[0]?.tests[0]).toMatchObject({
      because: 'passed on 6 seeds',
    });
    expect(findings[0]?.tests[0]?.buggy).toBeUndefined();
  });
});

describe('one variant alone', () => {
  test('buggy', async () => {
    const { result } = await only('reproduced', { flags: { variant: 'buggy' } });
    expect(result).toMatchObject({ outcome: 'PASS', tried: 0 });
    expect(result.because).toContain('the fixed variant was not run');
  });

  test('fixed', async () => {
    const { result } = await only('reproduced', { flags: { variant: 'fixed' } });
    expect(result).toMatchObject({ outcome: 'PASS', buggy: { tried: 0 }, tried: 6 });
    expect(result.because).toBe('the fixed variant passed on 6 seeds; the buggy variant was not run');
  });
});

describe('workers', () => {
  test('worker threads give the same findings and histories as the main thread', async () => {
    const alone = await suite([named('reproduced'), named('regressed')]);
    const files = ['notebook-reproduced.unsynced.buggy.jsonl', 'notebook-reproduced.unsynced.fixed.jsonl'];
    const before = files.map((file) => readFileSync(join(folder, 'run', file), 'utf8'));
    const threaded = await suite([named('reproduced'), named('regressed')], { flags: { workers: 2 } });
    const plain = (result: typeof alone) =>
      result.findings.flatMap(({ tests }) =>
        tests.map(({ outcome, because, failedSeeds, buggy }) => [
          outcome,
          because,
          failedSeeds,
          buggy?.shown?.hash,
          buggy?.shown?.seed,
        ]),
      );
    expect(plain(threaded)).toEqual(plain(alone));
    expect(files.map((file) => readFileSync(join(folder, 'run', file), 'utf8'))).toEqual(before);
  });
});

test.each([
  ['is not there', './nowhere.ts', /Cannot find|find module/],
  ['breaks as it is loaded', 'data:text/javascript,throw new Error("no config")', /no config/],
])('a registry that %s is reported without hanging', async (_, module, message) => {
  const { result } = await only('reproduced', {
    flags: { workers: 2 },
    registryUrl: new URL(module, import.meta.url).href,
  });
  expect(result.outcome).toBe('ERROR');
  expect(result.because).toMatch(message);
});

test('a worker that dies fails its task', async () => {
  const dying = `data:text/javascript,process.exit(3)`;
  const { result } = await only('reproduced', { flags: { workers: 2 }, registryUrl: dying });
  expect(result.because).toBe('the worker thread ended');
});

describe('stored results', () => {
  test('include both variants of the failing seed, with their messages', async () => {
    const store = createStore(folder, 'run', { resumes: true });
    store.saveResult(await suite([named('reproduced')]));
    const result = readSuite(store.folder).findings[0]?.tests[0];
    for (const run of [result?.buggy?.shown, result?.shown]) {
      expect(run?.history?.complete).toBe(true);
      expect(run?.history?.messages.length).toBeGreaterThan(100);
    }
    expect(result?.buggy?.shown?.history?.header).toMatchObject({
      pattern: 'notebook/reproduced',
      test: 'unsynced',
      label: 'buggy',
    });
  });

  test('a replay from the stored header gives the bytes of the file', async () => {
    const result = await suite([named('reproduced')]);
    const file = join(folder, 'run', result.findings[0]?.tests[0]?.buggy?.shown?.file ?? '');
    const lines: string[] = [];
    const origin = originOf(readHistory(file).history.header, registry);
    const { run, digest } = await replay({ ...origin, registries: registry, sink: (line) => lines.push(line) });
    expect(`${lines.join('\n')}\n`).toBe(readFileSync(file, 'utf8'));
    expect(run.anomalies).toEqual(['lost-write']);
    const again = await replay({ ...origin, registries: registry });
    expect(again.digest).toBe(digest);
  });

  test('a replay includes the overrides that the header records', async () => {
    const plan = [{ nemesis: 'dark', first: milliseconds(40), lasts: milliseconds(20) }];
    const overrides = { duration: milliseconds(150), rate: 70, nodes: 2, faultPlan: plan };
    const result = await suite([named('reproduced')], { overrides, flags: { variant: 'fixed' }, seeds: 1 });
    const file = join(folder, 'run', result.findings[0]?.tests[0]?.shown?.file ?? '');
    const { header } = readHistory(file).history;
    expect(header).toMatchObject({ changed: { duration: milliseconds(150), rate: 70, nodes: 2 } });
    expect(header.schedule).toMatchObject([{ nemesis: 'dark', at: milliseconds(40) }]);
    const lines: string[] = [];
    await replay({ ...originOf(header, registry), registries: registry, sink: (line) => lines.push(line) });
    expect(`${lines.join('\n')}\n`).toBe(readFileSync(file, 'utf8'));
  });

  test('a history of an unknown pattern is refused', async () => {
    await suite([named('reproduced')]);
    const { header } = readHistory(join(folder, 'run', 'notebook-reproduced.unsynced.buggy.jsonl')).history;
    expect(() => originOf({ ...header, pattern: 'notebook/gone' }, registry)).toThrow(HarnessError);
  });
});

describe('progress and interruption', () => {
  test('progress only grows, ends complete, and each finding is reported', async () => {
    const seen: SuiteProgress[] = [];
    const reported: string[] = [];
    const result = await suite([named('reproduced'), named('silent')], {
      progress: (progress) => seen.push(progress),
      finding: ({ pattern }) => reported.push(pattern.id),
    });
    for (const { pattern } of result.findings) {
      const mine = seen.filter((progress) => progress.pattern === pattern.id);
      expect(mine.map(({ done }) => done)).toEqual(mine.map(({ done }) => done).toSorted((a, b) => a - b));
      expect(mine.at(-1)?.done).toBe(mine.at(-1)?.planned);
    }
    expect(reported.toSorted()).toEqual(['notebook/reproduced', 'notebook/silent']);
  });

  test.each([0, 2])(
    'an interruption ends the suite promptly, with an inconclusive finding: %i workers',

    async (workers) => {
      const controller = new AbortController();
      const result = await suite([named('reproduced')], {
        flags: { workers },
        seeds: 100_000,
        signal: controller.signal,
        progress: ({ done }) => done > 10 && controller.abort(),
      });
      expect(result.interrupted).toBe(true);
      expect(result.findings[0]).toMatchObject({ outcome: 'INCONCLUSIVE' });
      expect(result.findings[0]?.tests[0]?.because).toBe('interrupted before all seeds were tried');
    },
  );
});

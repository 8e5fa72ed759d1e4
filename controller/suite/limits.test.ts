import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { onlyAsPlanned } from '../../harness/core/model/as-planned.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import { type Checker, invalid, valid } from '../../harness/core/model/verdict.ts';
import { readHistory } from '../../harness/histories/store.ts';
import { replay } from '../../harness/run/replay.ts';
import { changesOf } from '../../harness/run/run-config.ts';
import { originOf } from '../../targets/catalogue/find-test.ts';
import type { Flaw } from '../../targets/catalogue/flaws.ts';
import * as notebooks from '../../targets/catalogue/notebook.fixture.ts';
import { notebook, patternOf } from '../../targets/catalogue/notebook.fixture.ts';
import { folder, named, only, suite } from './suite.fixture.ts';

/** Fails every run that has a fault. */
const tooMany: Checker = {
  name: 'restarts',
  check({ faults }) {
    const because = `${faults.length} restarts, 0 are tolerated`;
    return faults.length > 0
      ? invalid(this.name, [{ name: 'restless', because, operations: [] }], because)
      : valid(this.name, because);
  },
};

const plan = [{ nemesis: 'dark', first: seconds(1), lasts: milliseconds(300), gap: milliseconds(500) }];
const [plain] = named('reproduced').flaws as readonly [Flaw];
const pattern = patternOf('limited', { ...plain, scenario: { ...plain.scenario, checkers: [onlyAsPlanned(tooMany)] } });
const target = { ...notebook, patterns: [pattern] };
const registry = { ...notebooks, targets: { notebook: target } };

async function fixedVariant(change: Parameters<typeof suite>[1]) {
  const options = { patterns: [{ target, pattern }], registry, seeds: 2, ...change };
  const { findings } = await suite([], { ...options, flags: { variant: 'fixed', ...change?.flags } });
  return findings[0]?.tests[0];
}

describe('a limit', () => {
  test.each([
    ["the scenario's own faults", {}],
    ['schedules mutated from them', { flags: { guided: true }, seeds: 40 }],
    ['a longer run of them', { overrides: { duration: seconds(5) } }],
  ])('is enforced under %s', async (_, change) => {
    const result = await fixedVariant(change);
    expect(result).toMatchObject({ failure: 'violation', shown: { anomalies: ['restless'] } });
    expect(result?.failedSeeds).toHaveLength(result?.tried as number);
  });

  test.each([
    ['fault plan', { faultPlan: plan }],
    ['nemesis', { nemesis: 'dark' }],
    ['load', { rate: 300 }],
  ])('is skipped under a custom %s, also when the history is checked or replayed', async (_, overrides) => {
    const result = await fixedVariant({ overrides });
    expect(result?.outcome).toBe('PASS');
    expect(result?.shown?.faults).toBeGreaterThan(0);
    const { history } = readHistory(join(folder, 'run', result?.shown?.file ?? ''));
    const { run } = await replay({ ...originOf(history.header, registry), registries: registry });
    for (const verdict of [...run.verdicts.slice(-1), onlyAsPlanned(tooMany).check(history)]) {
      expect(verdict).toMatchObject({ checker: 'restarts', valid: 'valid', abstained: true });
    }
  });

  test('is enforced under one crash point, but not under several', () => {
    const crash = { at: 1, of: { nemesis: 'crash-point', lasts: 1 } };
    expect(changesOf({ faultPlan: [crash] })).toEqual({});
    expect(changesOf({ faultPlan: [crash, crash] })).toEqual({ changed: { otherFaults: true } });
    expect(changesOf({ faultPlan: [{ every: 1, of: crash.of }] })).toEqual({ changed: { otherFaults: true } });
  });
});

describe('under a custom fault plan', () => {
  const overrides = { faultPlan: plan };

  test('a violation still fails', async () => {
    const { result } = await only('regressed', { overrides, flags: { variant: 'fixed' }, seeds: 12 });
    expect(result).toMatchObject({ failure: 'violation', shown: { anomalies: ['lost-write'] } });
  });

  test('a flaw that is not triggered is inconclusive', async () => {
    const { result } = await only('harmless', { overrides });
    expect(result.outcome).toBe('INCONCLUSIVE');
    expect(result.because).toContain('custom faults');
  });

  test.each(['alarmist', 'silent'])('the signal is ignored: %s', async (name) => {
    expect((await only(name, { overrides })).result.outcome).toBe('PASS');
  });
});

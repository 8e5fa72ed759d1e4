import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { onlyAsPlanned } from '../core/model/as-planned.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Flaw } from '../core/model/target.ts';
import { type Checker, invalid, valid } from '../core/model/verdict.ts';
import { readHistory } from '../histories/store.ts';
import * as notebooks from '../run/notebook.fixture.ts';
import { notebook, patternOf } from '../run/notebook.fixture.ts';
import { originOf, replay } from '../run/replay.ts';
import { changesOf } from '../run/run-config.ts';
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
  const options = { patterns: [{ target, pattern }], registry, variants: 'fixed', seeds: 2, ...change } as const;
  const { findings } = await suite([], options);
  return findings[0]?.flaws[0];
}

describe('a limit', () => {
  test.each([
    ["the scenario's own faults", {}],
    ['schedules mutated from them', { guided: true, seeds: 40 }],
    ['a longer run of them', { overrides: { duration: seconds(5) } }],
  ])('is enforced under %s', async (_, change) => {
    const flaw = await fixedVariant(change);
    expect(flaw).toMatchObject({ status: 'regressed', fixed: { anomalies: ['restless'] } });
    expect(flaw?.fixedConvicted).toHaveLength(flaw?.fixedTried as number);
  });

  test.each([
    ['fault plan', { faultPlan: plan }],
    ['nemesis', { nemesis: 'dark' }],
    ['load', { rate: 300 }],
  ])('is skipped under a custom %s, also when the history is checked or replayed', async (_, overrides) => {
    const flaw = await fixedVariant({ overrides });
    expect(flaw?.status).toBe('reproduced');
    expect(flaw?.fixed?.faults).toBeGreaterThan(0);
    const { history } = readHistory(join(folder, 'run', flaw?.fixed?.file ?? ''));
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
    const { flaw } = await only('regressed', { overrides, variants: 'fixed', seeds: 12 });
    expect(flaw).toMatchObject({ status: 'regressed', fixed: { anomalies: ['lost-write'] } });
  });

  test('a flaw that is not triggered is inconclusive', async () => {
    const { flaw } = await only('harmless', { overrides });
    expect(flaw.status).toBe('unknown');
    expect(flaw.because).toContain('custom faults');
  });

  test.each(['alarmist', 'silent'])('the signal is ignored: %s', async (name) => {
    expect((await only(name, { overrides })).flaw.status).toBe('reproduced');
  });
});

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

/** No run that is hit at all keeps to it. */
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
  const options = { patterns: [{ target, pattern }], registry, twins: 'fixed', seeds: 2, ...change } as const;
  const { findings } = await suite([], options);
  return findings[0]?.flaws[0];
}

describe('a limit', () => {
  test.each([
    ["the scenario's own faults", {}],
    ['faults that a search has guided from them', { guided: true, seeds: 40 }],
    ['a longer run of them', { overrides: { duration: seconds(5) } }],
  ])('convicts under %s', async (_, change) => {
    const flaw = await fixedVariant(change);
    expect(flaw).toMatchObject({ status: 'regressed', fixed: { anomalies: ['restless'] } });
    expect(flaw?.fixedConvicted).toHaveLength(flaw?.fixedTried as number);
  });

  test.each([
    ['weather', { weather: plan }],
    ['a nemesis', { nemesis: 'dark' }],
    ['a load', { rate: 300 }],
  ])('has no say under %s of a person’s choice, nor when that history is judged and replayed', async (_, overrides) => {
    const flaw = await fixedVariant({ overrides });
    expect(flaw?.status).toBe('reproduced');
    expect(flaw?.fixed?.faults).toBeGreaterThan(0);
    const { history } = readHistory(join(folder, 'run', flaw?.fixed?.file ?? ''));
    const { run } = await replay({ ...originOf(history.header, registry), registries: registry });
    for (const verdict of [...run.verdicts.slice(-1), onlyAsPlanned(tooMany).check(history)]) {
      expect(verdict).toMatchObject({ checker: 'restarts', valid: 'valid', abstained: true });
      expect(verdict.summary).toBe("not judged: its limit is for the pattern's own faults and load");
    }
  });

  test('bears one crash, which `pitchpole crash` tries; more than that is fault plan', () => {
    const crash = { at: 1, of: { nemesis: 'crash-point', lasts: 1 } };
    expect(changesOf({ weather: [crash] })).toEqual({});
    expect(changesOf({ weather: [crash, crash] })).toEqual({ changed: { otherFaults: true } });
    expect(changesOf({ weather: [{ every: 1, of: crash.of }] })).toEqual({ changed: { otherFaults: true } });
  });
});

describe('under a fault plan of a person’s choice', () => {
  const overrides = { weather: plan };

  test('a broken guarantee convicts as ever', async () => {
    const { flaw } = await only('regressed', { overrides, twins: 'fixed', seeds: 12 });
    expect(flaw).toMatchObject({ status: 'regressed', fixed: { anomalies: ['lost-write'] } });
  });

  test('a flaw that does not show proves nothing, and is no failure', async () => {
    const { flaw } = await only('harmless', { overrides });
    expect(flaw.status).toBe('unknown');
    expect(flaw.because).toBe(
      "the flawed variant was not convicted of lost-write in 20 seeds, under other faults or another load than the pattern's own",
    );
  });

  test.each(['alarmist', 'silent'])('an alert has no say: %s', async (name) => {
    expect((await only(name, { overrides })).flaw.status).toBe('reproduced');
  });
});

/** The run that a finding shows and replays is the one that its reason refers to. */

import { describe, expect, test } from 'vitest';
import { mergeShards } from '#controller/suite/merge';
import type { SuiteOptions } from '#controller/suite/options';
import { folder, suite } from '#controller/suite/suite.fixture';
import type { History } from '#harness/core/model/types';
import { invalid, unknown, type Verdict, valid } from '#harness/core/model/verdict';
import { createStore } from '#harness/histories/store';
import { createSimWorld } from '#harness/worlds/sim/world';
import type { Flaw } from '../flaws.ts';
import * as notebooks from '../notebook.fixture.ts';
import type { TestResult } from '../results.ts';

const baseSeed = 100;
const badSeed = baseSeed + 3;
const isFixedOn = ({ header }: History, seed: number): boolean => header.label === 'fixed' && header.seed === seed;
const failure = invalid('test', [{ name: 'bug', because: '', operations: [] }], '');

/** The buggy variant fails from `failsFrom` on. `check` and `fires` decide the fixed variant's runs. */
function flawWith(check: (history: History) => Verdict, fires: (history: History) => boolean, failsFrom = 0): Flaw {
  const isBuggy = ({ header }: History): boolean => header.label === 'buggy' && header.seed >= failsFrom;
  const checker = { name: 'test', check: (history: History) => (isBuggy(history) ? failure : check(history)) };
  return {
    name: 'flaw',
    about: '',
    switches: {},
    expect: ['bug'],
    scenario: { ...notebooks.scenario, workload: 'idle', rate: 20, duration: 1e9, faults: [], checkers: [checker] },
    signal: {
      name: 'alert',
      quote: '',
      fires: (history) => (isBuggy(history) || fires(history) ? { at: 0, because: 'fired' } : undefined),
    },
  };
}

const passes = (): Verdict => valid('test', '');
const falseAlarm = flawWith(passes, (history) => isFixedOn(history, badSeed));
const inconclusive = flawWith(
  (history) => (isFixedOn(history, badSeed) ? unknown('test', 'no result') : passes()),
  () => false,
);
const crashing = flawWith(passes, (history) => {
  if (isFixedOn(history, badSeed)) throw new Error('broken signal');
  return false;
});

function runSuiteOf(flaw: Flaw, change: Partial<SuiteOptions>) {
  const worlds = ['sim', 'docker'] as const;
  const pattern = { ...notebooks.patternOf('test', flaw), worlds };
  const target = { ...notebooks.notebook, worlds, patterns: [pattern] };
  const registry = { ...notebooks, targets: { notebook: target } };
  return suite([], { patterns: [{ target, pattern }], registry, baseSeed, ...change });
}

const findingOf = async (flaw: Flaw, change: Partial<SuiteOptions> = {}): Promise<TestResult | undefined> =>
  (await runSuiteOf(flaw, change)).findings[0]?.tests[0];

const decisiveRun = { label: 'fixed', seed: badSeed };

describe.each<[string, Partial<SuiteOptions>]>([
  ['both variants', {}],
  ['the fixed variant alone', { flags: { variant: 'fixed' } }],
  ['a real-time world', { world: 'docker', createDockerWorld: createSimWorld }],
])('with %s', (_, change) => {
  test('a false alarm names and shows the seed on which the signal fired', async () => {
    const shown = { seed: badSeed, signal: { because: 'fired' }, history: { header: { seed: badSeed } } };
    expect(await findingOf(falseAlarm, change)).toMatchObject({ failure: 'false-alarm', decisiveRun, shown });
  });

  test('an inconclusive finding names and shows the inconclusive seed', async () => {
    const shown = { seed: badSeed, valid: 'unknown', history: { header: { seed: badSeed } } };
    expect(await findingOf(inconclusive, change)).toMatchObject({ outcome: 'INCONCLUSIVE', decisiveRun, shown });
  });

  test('a crash names the seed that crashed', async () => {
    expect(await findingOf(crashing, change)).toMatchObject({ outcome: 'ERROR', decisiveRun });
  });
});

test('merged shards name and show the same seed as a single machine', async () => {
  const shards = [];
  for (const index of [1, 2, 3]) {
    shards.push(await runSuiteOf(falseAlarm, { shard: { index, of: 3 }, store: createStore(folder, `${index}`) }));
  }
  const merged = mergeShards(shards, { id: 'merged' }).findings[0]?.tests[0];
  expect(merged).toMatchObject({ failure: 'false-alarm', decisiveRun, shown: { seed: badSeed }, tried: 6 });
});

describe("the fixed variant on the buggy run's seed, outside the range of seeds", () => {
  const lateSeed = baseSeed + 10;
  const alarms = (history: History): boolean => isFixedOn(history, badSeed);

  test('is counted even if another run is shown', async () => {
    expect(await findingOf(flawWith(passes, alarms, lateSeed))).toMatchObject({ decisiveRun, tried: 7 });
  });

  test('is a regression if it fails, which a false alarm does not hide', async () => {
    const flaw = flawWith((history) => (isFixedOn(history, lateSeed) ? failure : passes()), alarms, lateSeed);
    expect(await findingOf(flaw)).toMatchObject({
      failure: 'violation',
      decisiveRun: { label: 'fixed', seed: lateSeed },
      shown: { seed: lateSeed, valid: 'invalid' },
    });
  });
});

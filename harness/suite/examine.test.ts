/** The run that a finding shows and replays is the one that its reason refers to. */

import { describe, expect, test } from 'vitest';
import { decodeSuite, encodeSuite } from '../core/codec/results.ts';
import type { FlawFinding } from '../core/codec/stored.ts';
import type { Flaw } from '../core/model/target.ts';
import type { History } from '../core/model/types.ts';
import { invalid, unknown, type Verdict, valid } from '../core/model/verdict.ts';
import { createStore } from '../histories/store.ts';
import * as notebooks from '../run/notebook.fixture.ts';
import { createSimWorld } from '../worlds/sim/world.ts';
import type { SuiteOptions } from './options.ts';
import { mergeShards } from './results/merge.ts';
import { folder, suite } from './suite.fixture.ts';

const baseSeed = 100;
const badSeed = baseSeed + 3;
const isFixedOn = ({ header }: History, seed: number): boolean => header.twin === 'fixed' && header.seed === seed;
const failure = invalid('test', [{ name: 'bug', because: '', operations: [] }], '');

/** The buggy variant fails from `failsFrom` on. `check` and `fires` decide the fixed variant's runs. */
function flawWith(check: (history: History) => Verdict, fires: (history: History) => boolean, failsFrom = 0): Flaw {
  const isBuggy = ({ header }: History): boolean => header.twin === 'flawed' && header.seed >= failsFrom;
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

const findingOf = async (flaw: Flaw, change: Partial<SuiteOptions> = {}): Promise<FlawFinding | undefined> =>
  (await runSuiteOf(flaw, change)).findings[0]?.flaws[0];

const decisiveRun = { variant: 'fixed', seed: badSeed };

describe.each<[string, Partial<SuiteOptions>]>([
  ['both variants', {}],
  ['the fixed variant alone', { variants: 'fixed' }],
  ['a real-time world', { world: 'docker', createDockerWorld: createSimWorld }],
])('with %s', (_, change) => {
  test('a false alarm names and shows the seed on which the signal fired', async () => {
    const fixed = { seed: badSeed, signal: { because: 'fired' }, history: { header: { seed: badSeed } } };
    expect(await findingOf(falseAlarm, change)).toMatchObject({ status: 'not-reproduced', decisiveRun, fixed });
  });

  test('an inconclusive finding names and shows the inconclusive seed', async () => {
    const fixed = { seed: badSeed, valid: 'unknown', history: { header: { seed: badSeed } } };
    expect(await findingOf(inconclusive, change)).toMatchObject({ status: 'unknown', decisiveRun, fixed });
  });

  test('a crash names the seed that crashed', async () => {
    expect(await findingOf(crashing, change)).toMatchObject({ status: 'crashed', decisiveRun });
  });
});

test('merged shards name and show the same seed as a single machine', async () => {
  const shards = [];
  for (const index of [1, 2, 3]) {
    shards.push(await runSuiteOf(falseAlarm, { shard: { index, of: 3 }, store: createStore(folder, `${index}`) }));
  }
  const merged = encodeSuite(mergeShards(shards.map(decodeSuite), { id: 'merged' })).findings[0]?.flaws[0];
  expect(merged).toMatchObject({ status: 'not-reproduced', decisiveRun, fixed: { seed: badSeed }, fixedTried: 6 });
});

describe("the fixed variant on the buggy run's seed, outside the range of seeds", () => {
  const lateSeed = baseSeed + 10;
  const alarms = (history: History): boolean => isFixedOn(history, badSeed);

  test('is counted even if another run is shown', async () => {
    expect(await findingOf(flawWith(passes, alarms, lateSeed))).toMatchObject({ decisiveRun, fixedTried: 7 });
  });

  test('is a regression if it fails, which a false alarm does not hide', async () => {
    const flaw = flawWith((history) => (isFixedOn(history, lateSeed) ? failure : passes()), alarms, lateSeed);
    expect(await findingOf(flaw)).toMatchObject({
      status: 'regressed',
      decisiveRun: { variant: 'fixed', seed: lateSeed },
      fixed: { seed: lateSeed, valid: 'invalid' },
    });
  });
});

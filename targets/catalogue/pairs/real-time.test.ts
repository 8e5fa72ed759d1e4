import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { SuiteOptions } from '#controller/suite/options';
import { folder, named, suite } from '#controller/suite/suite.fixture';
import type { Steps } from '#harness/core/model/steps';
import { type Checker, unknown, valid } from '#harness/core/model/verdict';
import type { World, WorldOptions } from '#harness/core/model/world';
import { HarnessError, HostOverload } from '#harness/core/util/errors';
import { readHistory } from '#harness/histories/store';
import { createSimWorld } from '#harness/worlds/sim/world';
import type { FailurePattern } from '../flaws.ts';
import { notebook } from '../notebook.fixture.ts';

describe('the live runner, with the simulator standing in for Docker', () => {
  const live = { ...notebook, worlds: ['sim', 'docker'] } as const;
  const run = (name: string, change: Partial<SuiteOptions> = {}) => {
    const pattern: FailurePattern = { ...named(name), worlds: ['docker'] };
    return suite([], {
      patterns: [{ target: live, pattern }],
      world: 'docker',
      seeds: 1,
      createDockerWorld: createSimWorld,
      ...change,
    });
  };

  test('runs the fixed variant on the failing seed, and stores the histories', async () => {
    const { findings } = await run('reproduced', { tries: 20 });
    const result = findings[0]?.tests[0];
    expect(result).toMatchObject({ outcome: 'PASS', tried: 1 });
    expect(result?.shown?.seed).toBe(result?.buggy?.shown?.seed);
    const { history } = readHistory(join(folder, 'run', result?.buggy?.shown?.file ?? ''));
    expect(history).toEqual(result?.buggy?.shown?.history);
    expect(history.header.world).toBe('docker');
  });

  test('gives up after its tries', async () => {
    const { findings } = await run('harmless', { tries: 3 });
    expect(findings[0]?.tests[0]).toMatchObject({ failure: 'missed', buggy: { tried: 3 }, tried: 1 });
  });

  test('throws if Docker is not available', async () => {
    const missing = () => {
      throw new HarnessError({ code: 'missing', message: 'no engine', hint: 'start one' });
    };
    await expect(run('reproduced', { createDockerWorld: missing })).rejects.toThrow('no engine');
  });

  test('a run whose containers cannot be removed keeps its verdict, and says so', async () => {
    const sticky = (options: WorldOptions): World => {
      const world = createSimWorld(options);
      let closed = false;
      const close = async (): Promise<void> => {
        if (closed) return;
        closed = true;
        await world.close();
        throw new Error('the engine said 500');
      };
      return { ...world, close };
    };
    const { findings } = await run('reproduced', { createDockerWorld: sticky, tries: 20 });
    const result = findings[0]?.tests[0];
    expect(result?.buggy?.shown).toMatchObject({ valid: 'invalid', anomalies: ['lost-write'] });
    expect(result).toMatchObject({
      outcome: 'INCONCLUSIVE',
      because: expect.stringContaining('pitchpole doctor --clean'),
    });
  });

  async function outcomeOfSteps(check: Checker['check'], createDockerWorld = createSimWorld) {
    const { flaws = [], ...base } = named('harmless');
    const steps: Steps = { nemeses: [], run: ({ sleep }) => sleep(2e9).then(() => 'the steps waited') };
    const controls = flaws.slice(0, 1).map(({ name, scenario }) => ({
      name,
      about: 'Waits.',
      scenario: { ...scenario, faults: [], steps, checkers: [{ name: 'prompt', check }] },
    }));
    const pattern: FailurePattern = { ...base, flaws: [], controls, worlds: ['docker'] };
    const { findings } = await run('harmless', { patterns: [{ target: live, pattern }], createDockerWorld });
    return findings[0]?.outcome;
  }

  test.each([
    [2, 'PASS'],
    [3, 'INCONCLUSIVE'],
  ])('a breach that a stall can explain in %i attempts ends as %s', async (stalled, outcome) => {
    let attempts = 0;
    const check: Checker['check'] = () => {
      attempts++;
      return attempts > stalled ? valid('prompt', 'in time') : { ...unknown('prompt', 'late'), mayBeStall: true };
    };
    expect(await outcomeOfSteps(check)).toBe(outcome);
    expect(attempts).toBe(3);
  });

  test('a scenario that a stall has ended is inconclusive, so that it does not hide the failure of another', async () => {
    const overloaded = () => {
      throw new HostOverload({ code: 'broken', message: 'stalled', hint: 'run it again' });
    };
    expect(await outcomeOfSteps(() => valid('prompt', 'in time'), overloaded)).toBe('INCONCLUSIVE');
  });

  test('an error in one run is a crash of that pattern', async () => {
    const breaking = () => {
      throw new Error('the volume is full');
    };
    const { findings } = await run('reproduced', { createDockerWorld: breaking });
    expect(findings[0]?.tests[0]).toMatchObject({
      outcome: 'ERROR',
      because: 'seed 0x00005eed, buggy: the volume is full',
      decisiveRun: { label: 'buggy', seed: 0x5eed },
    });
  });
});

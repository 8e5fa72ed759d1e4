import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Steps } from '../../core/model/steps.ts';
import type { FailurePattern } from '../../core/model/target.ts';
import { type Checker, unknown, valid } from '../../core/model/verdict.ts';
import type { World, WorldOptions } from '../../core/model/world.ts';
import { HarnessError, HostOverload } from '../../core/util/errors.ts';
import { readHistory } from '../../histories/store.ts';
import { notebook } from '../../run/notebook.fixture.ts';
import { createSimWorld } from '../../worlds/sim/world.ts';
import type { SuiteOptions } from '../options.ts';
import { folder, named, suite } from '../suite.fixture.ts';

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
    const flaw = findings[0]?.flaws[0];
    expect(flaw).toMatchObject({ status: 'reproduced', fixedTried: 1 });
    expect(flaw?.fixed?.seed).toBe(flaw?.flawed?.seed);
    const { history } = readHistory(join(folder, 'run', flaw?.flawed?.file ?? ''));
    expect(history).toEqual(flaw?.flawed?.history);
    expect(history.header.world).toBe('docker');
  });

  test('gives up after its tries', async () => {
    const { findings } = await run('harmless', { tries: 3 });
    expect(findings[0]?.flaws[0]).toMatchObject({ status: 'not-reproduced', flawedTried: 3, fixedTried: 1 });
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
    const flaw = findings[0]?.flaws[0];
    expect(flaw?.flawed).toMatchObject({ valid: 'invalid', anomalies: ['lost-write'] });
    expect(flaw).toMatchObject({ status: 'unknown', because: expect.stringContaining('pitchpole doctor --clean') });
  });

  async function outcomeOfSteps(check: Checker['check'], createDockerWorld = createSimWorld) {
    const { flaws, ...base } = named('harmless');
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
    expect(findings[0]?.flaws[0]).toMatchObject({
      status: 'crashed',
      because: 'seed 0x00005eed, buggy variant: the volume is full',
      decisiveRun: { variant: 'flawed', seed: 0x5eed },
    });
  });
});

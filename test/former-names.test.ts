/** A project that was written for the first release: its types, functions, flags, variables and config keys have the names of then. */
import { expect, it } from 'vitest';
import {
  type Config,
  type DiskSpoil,
  type Door,
  defineConfig,
  defineNemesis,
  type Injury,
  type Mend,
  type Nemesis,
  nemeses,
  type Rot,
  type Story,
  type StoryOperation,
  type Strike,
  seconds,
  type Variant,
  type Weather,
  weather,
} from '../api/index.ts';
import { settle, table } from '../cli/options/options.ts';
import { runProgram } from '../cli/program.ts';
import { notebook, workloads } from '../harness/run/notebook.fixture.ts';
import { quiet, run } from '../harness/run/run.fixture.ts';
import { presets } from '../nemeses/presets.ts';

const storm: Weather = weather.every([seconds(0.1), seconds(0.2)], weather.fault('mine', seconds(0.1)));

/** As an object of its own, and by `defineNemesis`. */
const mine = {
  name: 'mine',
  about: 'kills one node by the method of then',
  needs: ['kill'],
  async strike(strike: Strike): Promise<Mend | undefined> {
    strike.record(['n2'], 'n2');
    const injury: Injury = await strike.inflict(strike.cluster.kill(['n2']));
    return async () => {
      await injury.heal();
    };
  },
} satisfies Nemesis;

it.each([
  ['as an object', mine as Nemesis],
  ['by defineNemesis', defineNemesis(mine)],
])('a nemesis with `strike`, %s, injects and heals', async (_how, nemesis) => {
  const { history, doubts } = await run({
    scenario: { ...quiet, faults: [storm] },
    registries: { workloads, nemeses: { mine: nemesis } },
  });
  expect(doubts).toEqual([]);
  expect(history.faults.length).toBeGreaterThan(0);
  for (const { struck, healed } of history.faults) expect([...struck, ...healed].every(({ took }) => took)).toBe(true);
});

it('a nemesis that calls a shipped one by `strike` does what that does', async () => {
  const outer = { ...mine, strike: (strike: Strike) => nemeses.kill.strike(strike, { target: 'n3' }) };
  const { history } = await run({
    scenario: { ...quiet, faults: [storm] },
    registries: { workloads, nemeses: { mine: outer } },
  });
  expect(history.faults[0]).toMatchObject({ nodes: ['n3'] });
});

it('a client is given a `Door`, a `Story` is run again, and settings are a `Variant`', async () => {
  const variant: Variant = { sync: true };
  const operation: StoryOperation = { at: 0, process: 0, action: 'add', input: 1, node: 'n1', phase: 'main' };
  const story: Story = { duration: seconds(0.5), operations: [operation] };
  const seen: string[] = [];
  const { history } = await run({
    ...{ variant, story },
    target: {
      ...notebook,
      clients: {
        adds: (door: Door) => ({
          invoke(_invocation, done) {
            seen.push(door.node);
            done({ type: 'ok', output: null });
          },
          close() {},
        }),
      },
    },
  });
  expect(seen[0]).toBe('n1');
  expect(history.header.story).toEqual(story);
});

it('faults of disks have their types of then', () => {
  const spoil: DiskSpoil = { kind: 'disk-slow', by: seconds(1) };
  const rot: Rot = { kind: 'bit-flip', bits: 1 };
  expect([spoil.kind, rot.kind]).toEqual(['disk-slow', 'bit-flip']);
});

it('the keys, variables and flags of then set what they did', async () => {
  const config: Config = defineConfig({ weather: 'gale', breed: true });
  expect(settle({}, {}, { ...config }).settings).toMatchObject({ faultPlan: presets.gale, guided: true });
  const environment = { PITCHPOLE_WEATHER: 'breeze', PITCHPOLE_BREED: 'true' };
  expect(settle({}, environment, {}).settings).toMatchObject({ faultPlan: presets.breeze, guided: true });

  const written: string[] = [];
  const screen = {
    write: (text: string) => written.push(text),
    colors: 0 as const,
    columns: 120,
    live: false,
    now: () => 0,
  };
  const context = {
    ...{ folder: import.meta.dirname, variables: {}, version: '1', stdout: screen, stderr: screen },
    signal: new AbortController().signal,
  };
  expect(await runProgram(['run', '--weather', 'gale', '--breed', '--show-config'], context)).toBe(0);
  expect(written.join('')).toMatch(/^guided +true +flag$/m);
  expect(written.join('')).toMatch(/^faultPlan .* flag$/m);
  expect(table.faultPlan.flags).toContain('--fault-plan');
});

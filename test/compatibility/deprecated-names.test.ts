/** Uses the deprecated types, functions, flags, variables and config keys of the first release, and checks that they still work. */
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
  runOnce,
  type Story,
  type StoryOperation,
  type Strike,
  seconds,
  type Variant,
  type Weather,
  weather,
} from '../../api/index.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { notebook, workloads } from '../../harness/run/notebook.fixture.ts';
import { quiet, run } from '../../harness/run/run.fixture.ts';
import { presets } from '../../nemeses/presets.ts';

const plan: Weather = weather.every([seconds(0.1), seconds(0.2)], weather.fault('mine', seconds(0.1)));

const mine = {
  name: 'mine',
  about: 'kills one node through the deprecated interface',
  needs: ['kill'],
  async strike(strike: Strike): Promise<Mend | undefined> {
    strike.record(['n2'], 'n2');
    const active: Injury = await strike.inflict(strike.cluster.kill(['n2']));
    return async () => {
      await active.heal();
    };
  },
} satisfies Nemesis;

it.each([
  ['as a plain object', mine as Nemesis],
  ['from defineNemesis', defineNemesis(mine)],
])('a nemesis with `strike`, %s, injects and heals', async (_how, nemesis) => {
  const { history, doubts } = await run({
    scenario: { ...quiet, faults: [plan] },
    registries: { workloads, nemeses: { mine: nemesis } },
  });
  expect(doubts).toEqual([]);
  expect(history.faults.length).toBeGreaterThan(0);
  for (const { struck, healed } of history.faults) expect([...struck, ...healed].every(({ took }) => took)).toBe(true);
});

it('a nemesis can call a built-in nemesis through `strike`', async () => {
  const outer = { ...mine, strike: (strike: Strike) => nemeses.kill.strike(strike, { target: 'n3' }) };
  const { history } = await run({
    scenario: { ...quiet, faults: [plan] },
    registries: { workloads, nemeses: { mine: outer } },
  });
  expect(history.faults[0]).toMatchObject({ nodes: ['n3'] });
});

it('`Door`, `Story` and `Variant` describe connections, scripts and settings', async () => {
  const variant: Variant = { sync: true };
  const operation: StoryOperation = { at: 0, process: 0, action: 'add', input: 1, node: 'n1', phase: 'main' };
  const story: Story = { duration: seconds(0.5), operations: [operation] };
  const seen: string[] = [];
  const { history } = await runOnce({
    scenario: quiet,
    seed: 7,
    world: 'sim',
    registries: { workloads, nemeses },
    variant,
    story,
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

it('`DiskSpoil` and `Rot` describe disk faults', () => {
  const slow: DiskSpoil = { kind: 'disk-slow', by: seconds(1) };
  const rot: Rot = { kind: 'bit-flip', bits: 1 };
  expect([slow.kind, rot.kind]).toEqual(['disk-slow', 'bit-flip']);
});

it('the deprecated keys, variables and flags set their successors', async () => {
  const config: Config = defineConfig({ weather: 'gale', breed: true });
  expect(resolveSettings({}, {}, { ...config }).settings).toMatchObject({ faultPlan: presets.gale, guided: true });
  const environment = { PITCHPOLE_WEATHER: 'breeze', PITCHPOLE_BREED: 'true' };
  expect(resolveSettings({}, environment, {}).settings).toMatchObject({ faultPlan: presets.breeze, guided: true });

  const { code, out } = await runCli(import.meta.dirname, ['run', '--weather', 'gale', '--breed', '--show-config']);
  expect(code).toBe(0);
  expect(out).toMatch(/^guided +true +flag$/m);
  expect(out).toMatch(/^faultPlan .* flag$/m);
});

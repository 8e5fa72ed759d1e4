/** Crash sites in a container whose command changes a file within a millisecond of its start. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { SiteWatch } from '#harness/core/faults/crash-sites';
import { createRecorder } from '#harness/core/history/history';
import type { Target } from '#harness/core/model/target';
import type { HistoryHeader } from '#harness/core/model/types';
import { connectEngine } from '../engine/engine.ts';
import { baseImage } from '../images/images.ts';
import { createDockerWorld, type DockerWorld } from '../world.ts';

/** Two threads write a file each. */
const program = `
const fs = require('node:fs');
const append = (file) => fs.appendFile(file, 'x', () => setTimeout(append, 10, file));
append('/data/left');
append('/data/right');
require('node:net').createServer((socket) => socket.on('error', () => {})).listen(80);
`;
const patience = { timeout: 20_000 };

let world: DockerWorld;

beforeAll(async () => {
  const image = await baseImage({ engine: connectEngine() });
  const command = ['sh', '-c', 'echo x >> /data/starts; exec node -e "$0"', program];
  const roles = { n1: 'node' };
  const target = {
    name: 'sites',
    kind: 'system',
    worlds: ['docker'],
    reference: {},
    clients: {},
    patterns: [],
    defaultNodes: 1,
    roles: () => roles,
    system: { container: () => ({ image, command, ports: [80], dataFolder: '/data' }) },
  } satisfies Target;
  const recorder = createRecorder({
    nodes: ['n1'],
    schedule: [],
  } as unknown as HistoryHeader);
  world = await createDockerWorld({
    target,
    variant: {},
    roles,
    seed: 1,
    recorder,
    messages: false,
    powerCuttable: true,
  });
});
afterAll(() => world?.close());

const watchSites = async (): Promise<SiteWatch> => (await world.cluster.watchSites?.(['n1'])) as SiteWatch;

async function isTraced(): Promise<boolean> {
  const engine = connectEngine();
  const containers = await engine.listContainers();
  const node = containers.find(
    ({ Labels, Command }) => Object.values(Labels).includes(world.runId) && Command.startsWith('sh '),
  );
  const { State } = await engine.getContainer(node?.Id as string).inspect();
  return !readFileSync(`/proc/${State.Pid}/status`, 'utf8').includes('TracerPid:\t0\n');
}

test('a watched node is traced from the first instruction of each start, and no longer afterwards', async () => {
  const watch = await watchSites();
  const starts = 5;
  for (let start = 0; start < starts; start++) {
    const kill = await world.cluster.inject({ kind: 'kill', nodes: ['n1'] });
    await kill.heal();
  }
  const { sites, lateStarts } = await watch.report();
  expect(lateStarts).toBe(0);
  expect(sites).toContainEqual({ name: 'write of starts', call: 'write', calls: starts });
  expect(await isTraced()).toBe(true);
  await watch.stop();
  expect(await isTraced()).toBe(false);
});

test.each(['kill', 'power'] as const)('a %s during the start lets both faults heal', async (by) => {
  const { inject, trap } = world.cluster;
  const first = await inject({ kind: by, nodes: ['n1'] });
  const { sprung } = await trap(['n1'], { sites: ['write of starts'], operation: 1, moment: 'before', by });
  const [healed, second] = await Promise.all([first.heal(), sprung]);
  expect([healed, second.evidence, await second.heal()]).toMatchObject([
    { took: true },
    { took: true },
    { took: true },
  ]);
});

test('the other threads go on during a hold', async () => {
  const watch = await watchSites();
  const names: string[] = [];
  async function countCalls(): Promise<number> {
    const { sites } = await watch.report();
    return names.push(...sites.map(({ name }) => name));
  }
  async function hold(): Promise<void> {
    await watch.report();
    await expect.poll(countCalls, patience).toBeGreaterThan(5);
  }
  const sites = ['write of left after write'];
  const { sprung } = await world.cluster.trap(['n1'], { sites, operation: 3, moment: 'before', by: 'kill', hold });
  await sprung;
  expect(new Set(names)).toEqual(new Set(['write of right after write']));
  await watch.stop();
});

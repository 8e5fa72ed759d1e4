/** Verifies each container fault by its effect on a node. `faults.test.ts` does the same for the simulator. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Capability } from '../../harness/core/faults/cluster.ts';
import { createRecorder } from '../../harness/core/history/history.ts';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { leftoversOf } from '../../harness/worlds/docker/testing/leftovers.ts';
import { createDockerWorld, type DockerWorld } from '../../harness/worlds/docker/world.ts';
import { checks } from './faults/conformance.ts';
import type { Testbed } from './faults/helpers.ts';
import { probe } from './faults/probe.ts';

let world: DockerWorld;
let testbed: Testbed;

const simulatorOnly: readonly Capability[] = ['corruption', 'redelivery'];

/** The host's capabilities are known only after setup. A fault that it lacks is skipped, which `.ci/run` forbids. */
const all = (Object.keys(checks) as Capability[]).filter((fault) => !simulatorOnly.includes(fault));

beforeAll(async () => {
  const roles = probe.roles(3);
  const recorder = createRecorder({
    pitchpole: 2,
    target: probe.name,
    world: 'docker',
    seed: 1,
    variant: {},
    nodes: Object.keys(roles),
    concurrency: 1,
    workload: 'none',
    schedule: [],
  });
  const entry = fileURLToPath(new URL('./faults/probe-entry.ts', import.meta.url));
  world = await createDockerWorld({
    target: probe,
    variant: {},
    roles,
    seed: 1,
    recorder,
    messages: false,
    entry,
    powerCuttable: true,
  });
  testbed = {
    cluster: world.cluster,
    pass: (milliseconds) => sleep(milliseconds),
    ask: (node, body, timeout) =>
      new Promise((resolve) => world.connection(0, node).request(node, body, timeout, resolve)),
  };
});

afterAll(async () => {
  await world.close();
  expect(await leftoversOf(connectEngine(), world.runId)).toEqual([]);
});

it.each(simulatorOnly)('%s is unsupported, with a reason', (fault) => {
  expect(world.cluster.cannot.get(fault)).toBeTruthy();
});

it.for(all)('%s affects the node until it is healed', async (fault, { skip }) => {
  const { can, cannot } = world.cluster;
  if (!can.has(fault)) {
    expect(cannot.get(fault), `${fault} is unsupported without a reason`).toBeTruthy();
    skip(cannot.get(fault));
  }
  const check = checks[fault];
  expect(check, `no check for ${fault}`).toBeDefined();
  await check?.(testbed);
});

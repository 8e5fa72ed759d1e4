/** Verifies each simulator fault by its effect on a node. `faults.docker.test.ts` does the same for containers. */
import { expect, it } from 'vitest';
import type { Capability } from '../../harness/core/faults/cluster.ts';
import { createRecorder } from '../../harness/core/history/history.ts';
import { createSimWorld } from '../../harness/worlds/sim/world.ts';
import { checks } from './faults/conformance.ts';
import type { Testbed } from './faults/helpers.ts';
import { probe } from './faults/probe.ts';

function createTestbed(seed = 1): Testbed {
  const roles = probe.roles(3);
  const recorder = createRecorder({
    pitchpole: 2,
    target: probe.name,
    world: 'sim',
    seed,
    variant: {},
    nodes: Object.keys(roles),
    concurrency: 1,
    workload: 'none',
    schedule: [],
  });
  const world = createSimWorld({ target: probe, variant: {}, roles, seed, recorder, messages: false });
  const until = async (done: () => boolean): Promise<void> => world.run(done);
  const pass = async (milliseconds: number): Promise<void> => {
    let over = false;
    world.at(world.now() + milliseconds * 1e6, () => {
      over = true;
    });
    await until(() => over);
  };
  return {
    cluster: world.cluster,
    pass,
    async ask(node, body, timeout) {
      return new Promise((resolve) => {
        let done = false;
        world.connection(0, node).request(node, body, timeout, (reply) => {
          done = true;
          resolve(reply);
        });
        // A `wait` request stays open while the test advances time. For other requests, run until the reply.
        if (body !== 'wait') void until(() => done);
      });
    },
  };
}

const { cluster } = createTestbed();

it.each([...cluster.can.keys()])('%s affects the node until it is healed', async (fault) => {
  const check = checks[fault];
  expect(check, `no check for ${fault}`).toBeDefined();
  for (const seed of [1, 2, 3]) {
    const testbed = createTestbed(seed);
    await testbed.pass(500);
    await check?.(testbed);
  }
});

it('every unsupported fault has a reason', () => {
  for (const fault of Object.keys(checks) as Capability[]) {
    if (!cluster.can.has(fault)) expect(cluster.cannot.get(fault), fault).toBeTruthy();
  }
});

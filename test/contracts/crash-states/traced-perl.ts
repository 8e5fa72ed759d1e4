/** A Perl program in a container, in the place of a store. */
import { afterAll, beforeAll, expect } from 'vitest';
import type { TracedStore } from '#harness/core/disks/traced-store';
import { createRecorder } from '#harness/core/history/history';
import type { Target } from '#harness/core/model/target';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage } from '#harness/worlds/docker/images/images';
import { leftoversOf } from '#harness/worlds/docker/testing/leftovers';
import { createDockerWorld, type DockerWorld } from '#harness/worlds/docker/world';

/** Opens the container before the tests of a file, and removes it after them. Its data folder is `/data`. */
export function useTracedPerl(program: string): () => TracedStore {
  let world: DockerWorld;
  let node: TracedStore;

  beforeAll(async () => {
    const image = await baseImage({ engine: connectEngine() });
    const roles = { n1: 'node' };
    const target: Target = {
      name: 'writer',
      kind: 'system',
      worlds: ['docker'],
      roles: () => roles,
      defaultNodes: 1,
      reference: {},
      system: { container: () => ({ image, command: ['perl', '-e', program], ports: [1], dataFolder: '/data' }) },
      clients: {},
      patterns: [],
    };
    const run = { seed: 1, variant: {} };
    const recorder = createRecorder({
      ...run,
      pitchpole: 2,
      target: 'writer',
      world: 'docker',
      nodes: ['n1'],
      concurrency: 0,
      workload: 'none',
      schedule: [],
    });
    world = await createDockerWorld({ ...run, target, roles, recorder, messages: false, tracesStore: true });
    node = world.tracedStore as TracedStore;
    await node.open();
  }, 600_000);

  afterAll(async () => {
    await world.close();
    expect(await leftoversOf(connectEngine(), world.runId)).toEqual([]);
  });

  return () => node;
}

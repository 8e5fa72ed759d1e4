import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { connectEngine, partLabel, runLabel } from './engine/engine.ts';
import { findRunResources, sweep } from './engine/sweep.ts';
import { leftoversOf } from './testing/leftovers.ts';
import { createToyWorld } from './testing/toy-world.ts';

const engine = connectEngine();
const program = fileURLToPath(new URL('./testing/doomed-controller.ts', import.meta.url));
let controller: ChildProcess | undefined;

afterEach(() => {
  controller?.kill('SIGKILL');
});

/** Starts a controller with active network, process, clock and disk faults. */
async function startController(): Promise<{ child: ChildProcess; run: string }> {
  const child = spawn(process.execPath, ['--import', 'tsx', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  controller = child;
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  const { run } = JSON.parse(line) as { run: string };
  const left = await leftoversOf(engine, run);
  // Four nodes and the agent; the network; four disks, as volumes and as loop devices.
  expect(left).toHaveLength(5 + 1 + 4 + 4);
  return { child, run };
}

const expectCleanedUp = async (run: string, withinMs: number): Promise<void> => {
  await expect.poll(() => leftoversOf(engine, run), { timeout: withinMs, interval: 250 }).toEqual([]);
};

describe('within 30 s everything of a run is healed and removed', () => {
  test('when its controller is killed in mid-fault', async () => {
    const { child, run } = await startController();
    child.kill('SIGKILL');
    await expectCleanedUp(run, 30_000);
  });

  test('when its controller stops sending heartbeats but keeps the connection open', async () => {
    const { child, run } = await startController();
    child.kill('SIGSTOP');
    await expectCleanedUp(run, 30_000);
  });
});

describe('a sweep', () => {
  test('skips a run in progress, and removes one whose controller and agent have died', async () => {
    const { child, run } = await startController();
    expect((await findRunResources(engine)).find((resources) => resources.run === run)?.state).toBe('alive');
    await sweep(engine);
    expect(await leftoversOf(engine, run)).toHaveLength(14);

    await killBoth(run, child);
    expect((await findRunResources(engine)).find((resources) => resources.run === run)?.state).toBe('dead');
    await sweep(engine);
    expect(await leftoversOf(engine, run)).toEqual([]);
  });

  test('can run concurrently with other sweeps', async () => {
    const { child, run } = await startController();
    await killBoth(run, child);
    await Promise.all([sweep(engine), sweep(engine), sweep(engine)]);
    expect(await leftoversOf(engine, run)).toEqual([]);
  });
});

test('a world whose agent dies during cleanup still closes and leaves nothing behind', async () => {
  const world = await createToyWorld(2, { powerCuttable: true });
  await world.cluster.inject({ kind: 'disk-full', nodes: ['n1'] });
  const agent = await agentOf(world.runId);
  await agent.kill({ signal: 'SIGSTOP' });
  const closing = world.close();
  await agent.kill();
  await closing;
  expect(await leftoversOf(engine, world.runId)).toEqual([]);
});

async function agentOf(run: string) {
  const filters = { label: [`${runLabel}=${run}`, `${partLabel}=agent`] };
  const [agent] = await engine.listContainers({ filters });
  return engine.getContainer(agent?.Id ?? '');
}

/** Kills the agent first, so that it cannot clean up, and then the controller. */
async function killBoth(run: string, controller: ChildProcess): Promise<void> {
  await (await agentOf(run)).kill();
  controller.kill('SIGKILL');
  await once(controller, 'exit');
}

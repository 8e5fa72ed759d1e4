/**
 * Handles the second Ctrl-C: removes everything with this process's label, without healing first. The run's fault agent
 * removes whatever remains after this process exits.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connectEngine, type Engine, requireEngine } from '../harness/worlds/docker/engine/engine.ts';
import { owner } from '../harness/worlds/docker/engine/owner.ts';
import { findRunResources, removeAll } from '../harness/worlds/docker/engine/sweep.ts';

const timeoutMs = 10_000;

export async function forceCleanup(): Promise<void> {
  await Promise.race([removeOurs(), pause(timeoutMs, undefined, { ref: false })]);
}

async function removeOurs(): Promise<void> {
  const engine = await reachableEngine();
  // Without a Docker engine, the run was a simulation.
  if (engine === undefined) return;
  const ours = (await findRunResources(engine)).filter((resource) => resource.owner === owner());
  await Promise.all(ours.map(({ run }) => removeAll(engine, run)));
}

async function reachableEngine(): Promise<Engine | undefined> {
  try {
    const engine = connectEngine();
    await requireEngine(engine);
    return engine;
  } catch {
    return undefined;
  }
}

/**
 * The second Ctrl-C: whatever this process has made is removed by its label, without healing first. What the engine does
 * not remove in time, the run's agent does once this process is gone.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connectEngine, type Engine } from '../../harness/docker/engine/engine.ts';
import { owner } from '../../harness/docker/engine/owner.ts';
import { findLeavings, removeAll } from '../../harness/docker/engine/sweep.ts';

const patienceMs = 10_000;

export async function forceCleanup(): Promise<void> {
  await Promise.race([removeOurs(), pause(patienceMs, undefined, { ref: false })]);
}

async function removeOurs(): Promise<void> {
  const engine = await answering();
  // No engine: the run was a simulation.
  if (engine === undefined) return;
  const ours = (await findLeavings(engine)).filter((leaving) => leaving.owner === owner());
  await Promise.all(ours.map(({ run }) => removeAll(engine, run)));
}

async function answering(): Promise<Engine | undefined> {
  try {
    const engine = connectEngine();
    await engine.ping();
    return engine;
  } catch {
    return undefined;
  }
}

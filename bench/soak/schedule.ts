/**
 * Runs one random schedule in a child process, optionally kills it, and looks for leftover containers, networks, volumes,
 * loop devices, processes, mounts, interfaces and firewall rules.
 *
 * A controller may die before it starts its fault agent. No fault is active then, and the next run sweeps up the
 * containers. This module sweeps in the same way and records that it had to.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Engine } from '../../harness/worlds/docker/engine/engine.ts';
import { findRunResources, sweep } from '../../harness/worlds/docker/engine/sweep.ts';
import { leftoversOf } from '../../harness/worlds/docker/testing/leftovers.ts';
import { tracesOf } from '../../harness/worlds/docker/testing/traces.ts';

/** The output of `controller.ts` for a completed run. */
export interface SoakedRun {
  /** The name of the fault plan. */
  readonly faultPlan: string;
  readonly valid: string;
  readonly anomalies: readonly string[];
  readonly crashed: number;
  /** The nemesis of each injected fault. */
  readonly struck: readonly string[];
  readonly skipped: readonly string[];
  /** The injections and heals that could not be verified. */
  readonly doubts: readonly string[];
}

export interface Soaked {
  /** The run ID. Absent if the controller was killed before it created anything. */
  readonly run?: string;
  readonly killed: boolean;
  /** The duration in milliseconds. */
  readonly lasted: number;
  /** Absent if the controller was killed or crashed. */
  readonly result?: SoakedRun;
  /** Why the controller exited without a result. */
  readonly broken?: string;
  /** The number of resources that existed when the controller exited. */
  readonly remained: number;
  /** The resources that still existed after the cleanup deadline. */
  readonly left: readonly string[];
  /** The cleanup needed a sweep. */
  readonly swept: boolean;
  /** Milliseconds from the controller's exit until the cleanup was complete. */
  readonly goneAfter: number;
}

/** The time that an agent gets to notice its controller's death, heal all faults and remove the run. */
const goneWithinMs = 30_000;

/** @param kill when to kill the controller, in milliseconds after its start */
export async function soak(engine: Engine, program: string, seed: number, kill?: number): Promise<Soaked> {
  // In its own process group, the child does not receive Ctrl-C and can finish.
  const child = spawn(process.execPath, [program, String(seed)], { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const [out, err] = [collect(child.stdout), collect(child.stderr)];
  let over = false;
  const ended = once(child, 'close').then(() => {
    over = true;
  });
  const began = performance.now();
  const killer = kill === undefined ? undefined : setTimeout(() => child.kill('SIGKILL'), kill);
  let run: string | undefined;
  while (!over) {
    // Find the run ID through the owner label now, because leftovers are looked up by run ID.
    run ??= await runOf(engine, child.pid);
    await Promise.race([ended, sleep(run === undefined ? 100 : 1000)]);
  }
  clearTimeout(killer);
  const died = performance.now();
  const killed = child.signalCode === 'SIGKILL';
  // Docker may still be creating resources that the killed controller requested.
  if (killed) await sleep(500);
  run ??= await runOf(engine, child.pid);
  let left = await remainsOf(engine, run);
  const remained = left.length;
  let swept = false;
  while (left.length > 0 && performance.now() - died < goneWithinMs) {
    await sleep(250);
    if (killed && (await isDead(engine, run))) {
      await sweep(engine);
      swept = true;
    }
    left = await remainsOf(engine, run);
  }
  const goneAfter = Math.round(performance.now() - died);
  const soaked: Soaked = {
    ...(run === undefined ? {} : { run }),
    killed,
    lasted: Math.round(died - began),
    remained,
    left,
    swept,
    goneAfter,
  };
  if (killed) return soaked;
  const last = out().trim().split('\n').at(-1) ?? '';
  return last.startsWith('{')
    ? { ...soaked, result: JSON.parse(last) as SoakedRun }
    : {
        ...soaked,
        broken: `exited without a result (${child.signalCode ?? `exit code ${child.exitCode}`}): ${err().trim() || 'no output'}`,
      };
}

/** The resources of a run that still exist in Docker or on the host. */
export const remainsOf = async (engine: Engine, run: string | undefined): Promise<string[]> =>
  run === undefined ? [] : [...(await leftoversOf(engine, run)), ...(await tracesOf(run))];

async function runOf(engine: Engine, pid: number | undefined): Promise<string | undefined> {
  const all = await findRunResources(engine);
  return all.find(({ owner }) => owner.includes(`:${pid}:`))?.run;
}

const isDead = async (engine: Engine, run: string | undefined): Promise<boolean> =>
  (await findRunResources(engine)).some((leaving) => leaving.run === run && leaving.state === 'dead');

function collect(stream: NodeJS.ReadableStream): () => string {
  let text = '';
  stream.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  return () => text;
}

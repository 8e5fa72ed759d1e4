/**
 * One random schedule by a process of its own, which may be killed, and then the look at what it left: container, network,
 * volume, loop device, process, mount, interface or rule.
 *
 * A controller may die before it has started its fault agent. Then nobody heals, because nothing was
 * hit yet, and the next run sweeps; so do we, and count how often that was.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Engine } from '../../harness/docker/engine/engine.ts';
import { findLeavings, sweep } from '../../harness/docker/engine/sweep.ts';
import { leavingsOf } from '../../harness/docker/testing/leavings.ts';
import { tracesOf } from '../../harness/docker/testing/traces.ts';

/** What `controller.ts` says of a run that it has brought to its end. */
export interface SoakedRun {
  readonly weather: string;
  readonly valid: string;
  /** Of what it was convicted. */
  readonly anomalies: readonly string[];
  readonly crashed: number;
  /** Names of nemeses. */
  readonly struck: readonly string[];
  readonly skipped: readonly string[];
  /** Of faults and heals: what could not be shown to have taken effect. */
  readonly doubts: readonly string[];
}

export interface Soaked {
  /** Its id; absent where it was killed before it had made anything. */
  readonly run?: string;
  readonly killed: boolean;
  /** Milliseconds from its start to its end. */
  readonly lasted: number;
  /** Absent where it was killed, or broke. */
  readonly result?: SoakedRun;
  /** Why it ended by itself without a result. */
  readonly broken?: string;
  /** How much there was of it when it ended. */
  readonly remained: number;
  /** What was there when everything should have been gone. */
  readonly left: readonly string[];
  /** A sweep had to do it. */
  readonly swept: boolean;
  /** Milliseconds from its end until nothing was left. */
  readonly goneAfter: number;
}

/** How long a dead controller's agent may take: the silence that it waits for, the heals, the removal. */
const goneWithinMs = 30_000;

/** @param kill milliseconds after its start */
export async function soak(engine: Engine, program: string, seed: number, kill?: number): Promise<Soaked> {
  // A group of its own: Ctrl-C is for us, and it comes to its end.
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
    // What it makes is found by its owner's label; what it leaves must be found by its own name.
    run ??= await runOf(engine, child.pid);
    await Promise.race([ended, sleep(run === undefined ? 100 : 1000)]);
  }
  clearTimeout(killer);
  const died = performance.now();
  const killed = child.signalCode === 'SIGKILL';
  // The engine may still be making what a dead one had asked for.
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
    ...{ killed, lasted: Math.round(died - began), remained, left, swept, goneAfter },
  };
  if (killed) return soaked;
  const last = out().trim().split('\n').at(-1) ?? '';
  return last.startsWith('{')
    ? { ...soaked, result: JSON.parse(last) as SoakedRun }
    : {
        ...soaked,
        broken: `it ended by itself (${child.signalCode ?? `exit code ${child.exitCode}`}): ${wordsOf(err())}`,
      };
}

/** The stack of an error names the error first, and Node puts its own version last. */
const wordsOf = (text: string): string => text.trim() || 'without a word';

/** What engine and machine still show of a run. */
export const remainsOf = async (engine: Engine, run: string | undefined): Promise<string[]> =>
  run === undefined ? [] : [...(await leavingsOf(engine, run)), ...(await tracesOf(run))];

async function runOf(engine: Engine, pid: number | undefined): Promise<string | undefined> {
  const all = await findLeavings(engine);
  return all.find(({ owner }) => owner.includes(`:${pid}:`))?.run;
}

const isDead = async (engine: Engine, run: string | undefined): Promise<boolean> =>
  (await findLeavings(engine)).some((leaving) => leaving.run === run && leaving.state === 'dead');

function collect(stream: NodeJS.ReadableStream): () => string {
  let text = '';
  stream.setEncoding('utf8').on('data', (chunk: string) => {
    text += chunk;
  });
  return () => text;
}

/**
 * Applies the active clock leases to the nodes' wall clocks. Offsets add up, and so do drifts.
 *
 * The patch can only add an offset, so drift is applied in steps: 4 ms per step for a clock that runs 20% fast. Each
 * step is computed from the start of the drift, so a late step catches up.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { sumBy } from 'es-toolkit';
import { formatCount, formatDuration } from '#harness/core/measure/format';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { AgentContext } from '../context.ts';
import { containerPids, isGone, stateOf, unlessGone } from '../processes.ts';
import { type ClockReading, watchClock } from './clock-watch.ts';
import { type IsPaused, type PatchedClock, patchClock, setClockOffset } from './vdso.ts';

export interface Clocks {
  /** Applies a new lease. If `watched` is set, also checks that the node reads the skewed clock. */
  inject(lease: { readonly node: NodeId; readonly watched: boolean }): Promise<Evidence>;
  /** Sets the node's clocks according to the active leases. */
  apply(node: NodeId): Promise<Evidence>;
  restarted(node: NodeId): Promise<void>;
  /** The host's monotonic time, as used for a lease's `since`. */
  now(): number;
}

const stepMs = 20;
/** How often to scan for new processes. */
const scanIntervalMs = 1000;

export function createClocks({ leases, pidOf, held }: AgentContext): Clocks {
  const now = (): number => Number(process.hrtime.bigint());
  const drifters = new Map<NodeId, Drifter>();

  const offsetOf = (node: NodeId): bigint => {
    const offsets = sumBy(leases('clock'), (lease) => (lease.node === node ? lease.offset : 0));
    const at = now();
    const drifted = sumBy(leases('drift'), (lease) =>
      lease.node === node ? ((at - lease.since) * lease.ppm) / 1e6 : 0,
    );
    return BigInt(Math.round(offsets + drifted));
  };
  const ppmOf = (node: NodeId): number => sumBy(leases('drift'), (lease) => (lease.node === node ? lease.ppm : 0));

  const isPaused =
    (node: NodeId): IsPaused =>
    () =>
      held.has(node) || leases('pause').some(({ nodes }) => nodes.includes(node));

  const apply = async (node: NodeId): Promise<Evidence> => {
    await drifters.get(node)?.stop();
    drifters.delete(node);
    const pid = await pidOf(node);
    const deferred: Evidence = { took: true, how: `${node} is not running; its clock will be set when it starts` };
    return pid === undefined
      ? deferred
      : ((await unlessGone(pid, () => withRetries(() => applyTo(node, pid)))) ?? deferred);
  };

  const applyTo = async (node: NodeId, pid: number): Promise<Evidence> => {
    if (leases('drift').some((lease) => lease.node === node)) return drift(node, pid);
    const wanted = offsetOf(node);
    const set = async (each: number): Promise<bigint> => (await setClockOffset(each, wanted, isPaused(node))).readBack;
    // Some servers use one process per connection, and those can exit at any time.
    const processes = containerPids(pid).map((each) => (each === pid ? set(each) : unlessGone(each, () => set(each))));
    const readBack = (await Promise.all(processes)).filter((offset) => offset !== undefined);
    const took = readBack.every((offset) => offset === wanted);
    return {
      took,
      how: `${node}: the clock of ${countProcesses(readBack.length)} is offset by ${formatOffset(wanted)} (verified)`,
    };
  };

  const drift = async (node: NodeId, pid: number): Promise<Evidence> => {
    const drifter = await startDrifter(pid, () => offsetOf(node), isPaused(node));
    drifters.set(node, drifter);
    // Patching a busy process takes time, and its clock lags by that much until the first step.
    const late = drifter.read();
    for (let attempt = 0; attempt < 10 && drifter.read() === late; attempt++) await sleep(stepMs);
    const [began, first] = [now(), drifter.read()];
    await sleep(10 * stepMs);
    const [took, gained] = [now() - began, Number(drifter.read() - first)];
    const expected = (took * ppmOf(node)) / 1e6;
    return {
      // Two drifts may cancel out. On a busy host steps are late, and the measurement falls between two of them.
      took: Math.abs(gained - expected) <= Math.abs(expected) / 2 + 1000,
      how: `${node}: the clock of ${countProcesses(drifter.processes())} gained ${formatOffset(BigInt(gained))} in ${formatDuration(took)} (verified)`,
    };
  };

  return {
    now,
    apply,
    async inject({ node, watched }) {
      const evidence = await apply(node);
      const pid = watched && evidence.took ? await pidOf(node) : undefined;
      const reading = pid === undefined ? undefined : await watchClock(containerPids(pid));
      if (reading === undefined) return evidence;
      return { took: reading !== 'true', how: `${evidence.how}; ${readings[reading]}` };
    },
    async restarted(node) {
      if (offsetOf(node) !== 0n || ppmOf(node) !== 0) await apply(node);
    },
  };
}

const readings: Readonly<Record<ClockReading, string>> = {
  skewed: 'it read the skewed clock',
  true: 'but it bypasses the vDSO and gets the real time from the kernel',
  unseen: 'no clock read was observed',
};

/** Retries, because a container that has just started may exec its program while it is being patched. */
async function withRetries<T>(action: () => Promise<T>, attempts = 3): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (attempts === 1) throw error;
    await sleep(20);
    return withRetries(action, attempts - 1);
  }
}

interface Drifter {
  processes(): number;
  read(): bigint;
  stop(): Promise<void>;
}

async function startDrifter(first: number, offset: () => bigint, isPaused: IsPaused): Promise<Drifter> {
  const held = new Map<number, PatchedClock>();
  const release = (pid: number): void => {
    held.get(pid)?.close();
    held.delete(pid);
  };
  const scan = async (): Promise<void> => {
    for (const pid of containerPids(first)) {
      if (held.has(pid)) continue;
      const hold = (): Promise<PatchedClock> => patchClock(pid, offset(), isPaused);
      const clock = await (pid === first ? hold() : unlessGone(pid, hold));
      if (clock !== undefined) held.set(pid, clock);
    }
  };
  await scan();
  let stopped = false;
  const loop = async (): Promise<void> => {
    let scannedAt = performance.now();
    while (!stopped) {
      await sleep(stepMs);
      for (const [pid, clock] of held) {
        // An exited process needs no clock. Any other failure shows up in the next reading.
        await clock.set(offset()).catch(() => {
          if (isGone(stateOf(pid))) release(pid);
        });
      }
      if (performance.now() - scannedAt < scanIntervalMs) continue;
      scannedAt = performance.now();
      await scan().catch(() => {});
    }
  };
  const looping = loop();
  return {
    processes: () => held.size,
    read() {
      const clock = held.get(first);
      if (clock === undefined) throw new Error(`process ${first} is gone`);
      return clock.read();
    },
    async stop() {
      stopped = true;
      await looping;
      for (const pid of [...held.keys()]) release(pid);
    },
  };
}

const countProcesses = (processes: number): string => `${processes} ${processes === 1 ? 'process' : 'processes'}`;

const formatOffset = (nanoseconds: bigint): string => `${formatCount(Number(nanoseconds) / 1e6)} ms`;

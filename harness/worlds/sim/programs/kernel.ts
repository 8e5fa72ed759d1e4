/** What all simulated machines of a run share: time, the event loop, the network and the hash. */
import type { NodeId } from '#harness/core/model/types';
import type { WorkWatch } from '#harness/core/model/world';
import { defined } from '#harness/core/util/defined';
import { createForkingRandom, type Random } from '#harness/core/util/random';
import { createClock } from '../clock.ts';
import { createDisk } from '../disk/disk.ts';
import { createFingerprint, type Fingerprint } from '../fingerprint.ts';
import { clockDefaults, diskDefaults, networkDefaults, type SimOptions } from '../options.ts';
import { createScheduler, type Scheduler } from '../scheduler.ts';
import { type HostObserver, ProgramHost } from './host.ts';
import { createJournal, type Journal, type SimEvent } from './journal.ts';
import { type LimitSizes, noLimits } from './limits.ts';
import { ProgramLoop } from './loop.ts';
import type { Program } from './machine.ts';
import { Internet } from './network/internet.ts';

export interface KernelOptions extends SimOptions {
  readonly seed: number;
  /** Receives every hashed event, to find the first that differs between two runs. It slows the run down. */
  readonly onEvent?: ((event: SimEvent) => void) | undefined;
  /**
   * The machines then have addresses from a private range, as containers do. The hash has the results of the operations in place
   * of the clients' bytes, because a driver such as MongoDB's numbers its requests with a counter that outlives a run. Default: false.
   */
  readonly runsLinuxPrograms?: boolean;
  readonly workWatch?: WorkWatch;
}

export interface HostSettings {
  readonly id: NodeId;
  readonly program: Program;
  readonly observer: HostObserver;
  /** More names for the host. A name that several hosts share resolves to all of them. */
  readonly aliases?: readonly string[] | undefined;
  /** Gives the host a clock without offset or drift. */
  readonly hasExactClock?: boolean;
  /** Default: none. */
  readonly limits?: LimitSizes | undefined;
}

export interface Kernel {
  readonly scheduler: Scheduler;
  readonly loop: ProgramLoop;
  readonly internet: Internet;
  readonly fingerprint: Fingerprint;
  readonly journal: Journal;
  readonly random: Random;
  readonly workWatch: WorkWatch | undefined;
  /** Each is told of every line that a machine prints. */
  readonly lineListeners: Set<(node: NodeId, text: string) => void>;
  /** Reseeds all random streams. */
  fork(salt: number): void;
  /** Adds a machine, without starting its program. */
  addHost(settings: HostSettings): ProgramHost;
  /** Kills all processes and closes their programs. */
  close(): Promise<void>;
}

export function createKernel(options: KernelOptions, maxHosts: number): Kernel {
  const { random, fork } = createForkingRandom(options.seed);
  const scheduler = createScheduler();
  const fingerprint = createFingerprint(options.seed, options.trace);
  const loop = new ProgramLoop(scheduler, options.mostEvents ?? Number.POSITIVE_INFINITY);
  const internet = new Internet(
    maxHosts,
    scheduler,
    random,
    { ...networkDefaults, ...options.network },
    options.runsLinuxPrograms,
  );
  const kernel: Kernel = {
    scheduler,
    loop,
    internet,
    fingerprint,
    journal: createJournal(scheduler, fingerprint, options.onEvent, options.runsLinuxPrograms !== true),
    random,
    workWatch: options.workWatch,
    lineListeners: new Set(),
    fork,
    addHost({ id, program, observer, aliases = [], hasExactClock = false, limits = noLimits }) {
      const clockOptions = hasExactClock
        ? { offset: 0, driftPpm: 0, ...defined({ epochMs: options.clock?.epochMs }) }
        : { ...clockDefaults, ...options.clock };
      const host = new ProgramHost({
        id,
        index: internet.hosts.length,
        program,
        kernel,
        observer,
        limits,
        clock: createClock(scheduler, random.split(`clock:${id}`), clockOptions),
        disk: createDisk(scheduler, random.split(`disk:${id}`), {
          ...diskDefaults,
          ...program.diskOptions,
          ...options.disk,
        }),
        random: random.split(`node:${id}`),
      });
      internet.add(host, aliases);
      return host;
    },
    async close() {
      loop.close();
      // One program's failure must not leave another's servers running.
      const ended = await Promise.allSettled(internet.hosts.map(async (host) => host.terminate()));
      const programs = new Set(internet.hosts.map(({ program }) => program));
      const closed = await Promise.allSettled([...programs].map(async (program) => program.close?.()));
      for (const result of [...ended, ...closed]) if (result.status === 'rejected') throw result.reason;
    },
  };
  return kernel;
}

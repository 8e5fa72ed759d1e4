/** How long to wait for a recovery. A busy host slows the service down, so the time that it takes away does not count. */
import type { Cluster } from '../../core/faults/cluster.ts';
import type { Nanos } from '../../core/model/types.ts';

export interface Deadline {
  readonly limit: Nanos;
  waited(): Nanos;
  left(): Nanos;
  hasPassed(): boolean;
  /** Whether the host took away more time than the wait can make up for. The wait then proves nothing. */
  wasHostTooBusy(): boolean;
}

export interface Patience {
  /** Starts a wait. */
  deadlineIn(limit: Nanos): Deadline;
  stop(): void;
}

const tick: Nanos = 25_000_000;
/** The controller sees only its own stalls. A request also waits for the service and the engine's proxy, on the same host. */
const stalledProcesses = 3;
/** A wait lasts at most this many times its limit. */
const maxStretch = 4;

export function createPatience(cluster: Pick<Cluster, 'world' | 'now' | 'sleep'>): Patience {
  let stalled: Nanos = 0;
  let isStopped = false;
  async function measureStalls(): Promise<void> {
    while (!isStopped) {
      const due = cluster.now() + tick;
      await cluster.sleep(tick);
      const late = cluster.now() - due;
      if (late > tick) stalled += late;
    }
  }
  if (cluster.world !== 'sim') void measureStalls();
  return {
    deadlineIn(limit) {
      const start = cluster.now();
      const stalledBefore = stalled;
      const waited = (): Nanos => cluster.now() - start;
      const owed = (): Nanos => limit + stalledProcesses * (stalled - stalledBefore);
      const left = (): Nanos => Math.max(0, Math.min(owed(), maxStretch * limit) - waited());
      return {
        limit,
        waited,
        left,
        hasPassed: () => left() === 0,
        wasHostTooBusy: () => owed() > maxStretch * limit,
      };
    },
    stop() {
      isStopped = true;
    },
  };
}

/** The effect of each kind of disk fault on writes and syncs. */
import type { DiskFault, FaultTable } from '#harness/core/faults/faults';
import { formatDuration, percent } from '#harness/core/measure/format';
import type { Nanos } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import type { Host } from '../host.ts';
import type { Injector } from '../injector.ts';

/** The outcome of a sync that does not make its data durable. */
export interface SyncFailure {
  /** The error that the process receives. Without one, the sync appears to succeed. */
  readonly error?: Error;
  /** The operating system marks the pages clean and never retries them (Rebello et al., USENIX ATC 2020). */
  readonly discardsData: boolean;
}

interface DiskBehaviour<Fault extends DiskFault> {
  /** The description in `pitchpole doctor`. */
  readonly means: string;
  /** Completes the sentence "disk is …" in the evidence. */
  describe(fault: Fault): string;
  /** Which operations fail (all changes, or only those that need space), and the error message. */
  readonly refuses?: { readonly what: 'changes' | 'growth'; readonly error: string };
  syncDelay?(fault: Fault): Nanos;
  /** Returns `undefined` if the sync succeeds. */
  syncFailure?(fault: Fault, random: Random): SyncFailure | undefined;
}

const kinds: { readonly [Kind in DiskFault['kind']]: DiskBehaviour<Extract<DiskFault, { readonly kind: Kind }>> } = {
  'disk-full': {
    means: 'fails writes to the simulated disk with ENOSPC',
    describe: () => 'full',
    refuses: { what: 'growth', error: 'ENOSPC: no space left on device' },
  },
  'disk-read-only': {
    means: 'fails writes to the simulated disk with EROFS',
    describe: () => 'read-only',
    refuses: { what: 'changes', error: 'EROFS: read-only file system' },
  },
  'disk-slow': {
    means: 'delays syncs of the simulated disk',
    describe: ({ by, hangs }) => (hangs ? 'hanging in each sync' : `slower by ${formatDuration(by)} per sync`),
    syncDelay: ({ by }) => by,
  },
  'disk-error': {
    means: 'fails syncs of the simulated disk with EIO',
    describe: ({ share }) => `failing ${percent(share)} of syncs`,
    syncFailure: ({ share }, random) =>
      random.unit() < share ? { error: new Error('EIO: input/output error, fsync'), discardsData: true } : undefined,
  },
  'disk-ignores-sync': {
    means: 'acknowledges syncs of the simulated disk without performing them',
    describe: ({ share }) => `ignoring ${percent(share)} of syncs`,
    // The pages stay dirty, so a later successful sync makes them durable.
    syncFailure: ({ share }, random) => (random.unit() < share ? { discardsData: false } : undefined),
  },
};

export const diskFaultKinds = Object.keys(kinds) as readonly DiskFault['kind'][];

export const diskMeans = diskFaultKinds.map((kind) => [kind, kinds[kind].means] as const);

/** The cast is safe, but TypeScript cannot correlate `fault.kind` with the table entry. */
const behaviourOf = (fault: DiskFault): DiskBehaviour<DiskFault> => kinds[fault.kind] as DiskBehaviour<DiskFault>;

export const refusalOf = (fault: DiskFault): DiskBehaviour<DiskFault>['refuses'] => behaviourOf(fault).refuses;
export const syncDelayOf = (fault: DiskFault): Nanos => behaviourOf(fault).syncDelay?.(fault) ?? 0;
export const holdsSyncs = (fault: DiskFault): boolean => fault.kind === 'disk-slow' && fault.hangs === true;
export const syncFailureOf = (fault: DiskFault, random: Random): SyncFailure | undefined =>
  behaviourOf(fault).syncFailure?.(fault, random);

export function diskFaults<H extends Pick<Host, 'disk'>>({
  activateEach,
}: Injector<H>): Pick<FaultTable, DiskFault['kind']> {
  const inject = ({ nodes, ...fault }: DiskFault & { readonly nodes: readonly string[] }) => {
    const heldBefore = new Map<H['disk'], number>();
    return activateEach(
      `damage ${JSON.stringify(fault)}`,
      nodes,
      ({ disk }) => {
        heldBefore.set(disk, disk.heldSyncs());
        disk.inject(fault);
        return { took: disk.faults().includes(fault), how: `disk is ${behaviourOf(fault).describe(fault)}` };
      },
      ({ disk }) => {
        disk.heal(fault);
        const remaining = disk.faults().map((other) => behaviourOf(other).describe(other));
        const how = remaining.length === 0 ? 'disk is healthy' : `disk is still ${remaining.join(', ')}`;
        return {
          took: true,
          how,
          ...(holdsSyncs(fault) && { affected: disk.heldSyncs() - (heldBefore.get(disk) ?? 0) }),
        };
      },
    );
  };
  return Object.fromEntries(diskFaultKinds.map((kind) => [kind, inject]));
}

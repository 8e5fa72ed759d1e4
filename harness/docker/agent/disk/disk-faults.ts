/**
 * What the agent can let disks do to running processes, kind by kind: by which means, and for those that a tracer of syncs
 * carries out, what becomes of a sync.
 */
import type { DiskFault } from '../../../core/faults/faults.ts';

interface DiskBehaviour<Fault extends DiskFault> {
  /** What the machine must have for it. */
  readonly needs: 'disk' | 'tracer';
  readonly means: string;
  /** Seconds that each sync waits. */
  delay?(fault: Fault): number;
  /** The share of syncs that are not done, what the process is told (0, or a negative errno), and that in words. */
  instead?(fault: Fault): { readonly share: number; readonly answer: number; readonly how: string };
}

const EIO = 5;

export const diskFaults: {
  readonly [Kind in DiskFault['kind']]: DiskBehaviour<Extract<DiskFault, { readonly kind: Kind }>>;
} = {
  'disk-full': { needs: 'disk', means: 'ext4 on a loop device, filled up' },
  'disk-read-only': { needs: 'disk', means: 'ext4 on a loop device, remounted' },
  'disk-slow': {
    needs: 'tracer',
    means: 'ptrace holds up each fsync of the processes',
    delay: ({ by }) => by / 1e9,
  },
  'disk-error': {
    needs: 'tracer',
    means: 'ptrace answers some fsyncs of the processes with EIO',
    instead: ({ share }) => ({ share, answer: -EIO, how: 'fails with EIO' }),
  },
  'disk-ignores-sync': {
    needs: 'tracer',
    means: 'ptrace acknowledges some fsyncs of the processes and lets none of them through',
    instead: ({ share }) => ({ share, answer: 0, how: 'is acknowledged and not done' }),
  },
};

export const diskFaultKinds = Object.keys(diskFaults) as readonly DiskFault['kind'][];

/** The union is looked up by its own kind, which the compiler does not see. */
export const faultOf = (fault: DiskFault): DiskBehaviour<DiskFault> =>
  diskFaults[fault.kind] as DiskBehaviour<DiskFault>;

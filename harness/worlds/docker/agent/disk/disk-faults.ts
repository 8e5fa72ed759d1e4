/** The disk faults that the agent can inject into running processes, with what each needs and how it affects a sync. */
import type { DiskFault } from '#harness/core/faults/faults';

interface DiskBehaviour<Fault extends DiskFault> {
  /** The host feature that the fault needs. */
  readonly needs: 'disk' | 'tracer';
  readonly means: string;
  /** How long each sync is delayed, in seconds. */
  delay?(fault: Fault): number;
  /** The share of syncs to skip, their return value (0 or a negative errno), and a description. */
  overrides?(fault: Fault): { readonly share: number; readonly answer: number; readonly how: string };
}

const EIO = 5;

export const diskFaults: {
  readonly [Kind in DiskFault['kind']]: DiskBehaviour<Extract<DiskFault, { readonly kind: Kind }>>;
} = {
  'disk-full': { needs: 'disk', means: 'ext4 on a loop device, filled up' },
  'disk-read-only': { needs: 'disk', means: 'ext4 on a loop device, remounted' },
  'disk-slow': {
    needs: 'tracer',
    means: 'ptrace delays each fsync',
    delay: ({ by, hangs }) => (hangs ? Number.POSITIVE_INFINITY : by / 1e9),
  },
  'disk-error': {
    needs: 'tracer',
    means: 'ptrace fails some fsyncs with EIO',
    overrides: ({ share }) => ({ share, answer: -EIO, how: 'fails with EIO' }),
  },
  'disk-ignores-sync': {
    needs: 'tracer',
    means: 'ptrace acknowledges some fsyncs without performing them',
    overrides: ({ share }) => ({ share, answer: 0, how: 'is acknowledged but skipped' }),
  },
};

export const diskFaultKinds = Object.keys(diskFaults) as readonly DiskFault['kind'][];

/** The cast is needed because the compiler cannot correlate a fault with the entry for its kind. */
export const faultOf = (fault: DiskFault): DiskBehaviour<DiskFault> =>
  diskFaults[fault.kind] as DiskBehaviour<DiskFault>;

/**
 * What can stand between a process and its disk, kind by kind: the disk asks these what becomes of a change or a sync.
 */
import type { DiskFault, FaultTable } from '../../core/faults/faults.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import { type Injector, ms } from '../injector.ts';

/** How a sync ends that does not do what it should. */
export interface BadSync {
  /** What the process is told; without it, that all is well. */
  readonly error?: Error;
  /** The operating system holds the data for written and will not try again (Rebello et al., USENIX ATC 2020). */
  readonly forgotten: boolean;
}

interface DiskBehaviour<Fault extends DiskFault> {
  /** For `doctor`. */
  readonly means: string;
  /** The disk is …, for the evidence. */
  inWords(fault: Fault): string;
  /** Changes that fail, and with what: all of them, or those that need room. */
  readonly refuses?: { readonly what: 'changes' | 'growth'; readonly error: string };
  syncTakes?(fault: Fault): Nanos;
  /** Undefined where the sync is done. */
  syncEnds?(fault: Fault, random: Random): BadSync | undefined;
}

const kinds: { readonly [Kind in DiskFault['kind']]: DiskBehaviour<Extract<DiskFault, { readonly kind: Kind }>> } = {
  'disk-full': {
    means: 'writes to the simulated disk throw ENOSPC',
    inWords: () => 'full',
    refuses: { what: 'growth', error: 'ENOSPC: no space left on device' },
  },
  'disk-read-only': {
    means: 'writes to the simulated disk throw EROFS',
    inWords: () => 'read-only',
    refuses: { what: 'changes', error: 'EROFS: read-only file system' },
  },
  'disk-slow': {
    means: 'syncs of the simulated disk take longer',
    inWords: ({ by }) => `slower by ${ms(by)} a sync`,
    syncTakes: ({ by }) => by,
  },
  'disk-error': {
    means: 'syncs of the simulated disk fail with EIO',
    inWords: ({ share }) => `failing ${Math.round(share * 100)} % of syncs`,
    syncEnds: ({ share }, random) =>
      random.unit() < share ? { error: new Error('EIO: input/output error, fsync'), forgotten: true } : undefined,
  },
  'disk-ignores-sync': {
    means: 'syncs of the simulated disk are acknowledged and not done',
    inWords: ({ share }) => `ignoring ${Math.round(share * 100)} % of syncs`,
    // The data is still on its way: a later sync that is done carries it over.
    syncEnds: ({ share }, random) => (random.unit() < share ? { forgotten: false } : undefined),
  },
};

export const diskFaultKinds = Object.keys(kinds) as readonly DiskFault['kind'][];

export const diskMeans = diskFaultKinds.map((kind) => [kind, kinds[kind].means] as const);

/** The union is looked up by its own kind, which the compiler does not see. */
const kindOf = (fault: DiskFault): DiskBehaviour<DiskFault> => kinds[fault.kind] as DiskBehaviour<DiskFault>;

export const refusalOf = (fault: DiskFault): DiskBehaviour<DiskFault>['refuses'] => kindOf(fault).refuses;
export const delayBy = (fault: DiskFault): Nanos => kindOf(fault).syncTakes?.(fault) ?? 0;
export const badSyncBy = (fault: DiskFault, random: Random): BadSync | undefined =>
  kindOf(fault).syncEnds?.(fault, random);

export function diskFaults({ injureEach }: Injector): Pick<FaultTable, DiskFault['kind']> {
  const inject = ({ nodes, ...fault }: DiskFault & { readonly nodes: readonly string[] }) =>
    injureEach(
      `damage ${JSON.stringify(fault)}`,
      nodes,
      ({ disk }) => {
        disk.inject(fault);
        return { took: disk.faults().includes(fault), how: `its disk is ${kindOf(fault).inWords(fault)}` };
      },
      ({ disk }) => {
        disk.unspoil(fault);
        const left = disk.faults().map((one) => kindOf(one).inWords(one));
        const how = left.length === 0 ? 'its disk works again' : `its disk is still ${left.join(', ')}`;
        return { took: true, how };
      },
    );
  return Object.fromEntries(diskFaultKinds.map((kind) => [kind, inject]));
}

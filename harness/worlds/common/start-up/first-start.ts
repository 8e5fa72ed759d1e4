/**
 * A first start often leaves files unsynced, as the entry point of PostgreSQL's image does with `pg_hba.conf`. The kernel syncs them
 * within a minute, so their loss says nothing about a service in use. Both worlds therefore sync the disks once the service is
 * ready. Only `crash-states` is about the first start.
 */
import type { ActiveFault } from '#harness/core/faults/cluster';
import type { Evidence, NodeId } from '#harness/core/model/types';

/** For a fault that empties the disks, after which the nodes have a first start again. */
export const syncingAfterHeal =
  <Fault extends { readonly nodes: readonly NodeId[] }>(
    inject: (fault: Fault) => Promise<ActiveFault>,
    sync: (nodes: readonly NodeId[]) => Promise<void>,
  ) =>
  async (fault: Fault): Promise<ActiveFault> => {
    const active = await inject(fault);
    async function healAndSync(): Promise<Evidence> {
      const evidence = await active.heal();
      await sync(fault.nodes);
      return evidence;
    }
    let healed: Promise<Evidence> | undefined;
    return { ...active, heal: () => (healed ??= healAndSync()) };
  };

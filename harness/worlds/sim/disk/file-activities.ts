/** Reports the disk operations of simulated mechanisms. */
import type { ActivitySource } from '../../../core/faults/activity.ts';
import type { DiskOperation } from '../../../core/faults/cluster.ts';
import { createSiteNamer, type SiteCall } from '../../../core/faults/crash-sites.ts';
import type { Host } from '../host.ts';
import type { DiskHook } from './disk-access.ts';

export const fileActivities =
  (hosts: readonly Host[]): ActivitySource =>
  (report) => {
    const removals = hosts.map(({ id, diskHooks }) => {
      const nameSite = createSiteNamer(true);
      const hook: DiskHook = (operation, file) => {
        const site = nameSite(callOf(operation), file);
        if (site !== undefined) report({ kind: 'file', node: id, call: site.call, site: site.name });
        return undefined;
      };
      diskHooks.push(hook);
      return () => diskHooks.splice(diskHooks.indexOf(hook), 1);
    });
    return () => {
      for (const remove of removals) remove();
    };
  };

function callOf(operation: DiskOperation): SiteCall {
  if (operation === 'append') return 'write';
  return operation === 'sync-directory' ? 'sync' : operation;
}

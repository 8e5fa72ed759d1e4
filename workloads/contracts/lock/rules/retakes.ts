/**
 * An owner who has lost a lock must find that out. This history is a `double-grant`, because `a` never learns of `b`:
 *
 *     acquire k for a  → granted
 *     acquire k for b  → granted, after the lease of a
 *     release k by b
 *     isHeld k by a    → true
 */
import { precedes } from '#harness/core/history/precedes';
import type { History } from '#harness/core/model/types';
import type { Anomaly } from '#harness/core/model/verdict';
import { groupBy } from '#harness/core/util/groups';
import { firstAfter } from '#harness/core/util/sorted';
import { endOf, indicesOf } from '../../parts/history.ts';
import { byLock, type Hold, holderOf, identityOf, isGrant, mayHaveRenewed } from './holds.ts';

export function silentRetakes(holds: readonly Hold[], { operations }: History): Anomaly[] {
  // A design may let `renew` take a free lock again, so only an owner's last request counts.
  const requests = groupBy(
    operations.filter((one) => isGrant(one) || mayHaveRenewed(one)),
    identityOf,
  );
  return byLock(holds).flatMap((ofLock) => {
    const answers = ofLock.map(({ grant }) => grant);
    const grants = answers.filter(isGrant);
    const checks = answers.filter(({ action }) => action === 'isHeld');
    return checks.flatMap((check) => {
      const own = (requests.get(identityOf(check)) ?? []).filter((request) => !precedes(check, request));
      if (own.length === 0 || own.some(({ completion }) => completion.type === 'info')) return [];
      const contender = firstAfter(grants, (grant) => !own.every((request) => precedes(request, grant)));
      if (contender === undefined || !precedes(contender, check)) return [];
      const confirmed = `${check.node} said that ${holderOf(check).owner} still held ${check.key}`;
      const because = `Double grant: ${confirmed}, although ${contender.node} had since granted it to ${holderOf(contender).owner}.`;
      return { name: 'double-grant', because, operations: indicesOf([...own, contender, check]), at: endOf(check) };
    });
  });
}

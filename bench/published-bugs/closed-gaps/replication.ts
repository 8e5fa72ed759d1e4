/** Bugs in `replication` that the suite once missed, or found only with white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const replication: readonly Bug[] = [
  oneEdit(
    'lease-from-receipt',
    'a primary counts its lease from the receipt of an acknowledgement, so it serves stale reads after a pause',
    {
      file: 'primary.ts',
      from: 'Math.max(progress.lastContactAt, message.sentAt)',
      to: 'environment.clock.monotonic()',
    },
  ),
  oneEdit(
    'votes-after-restart',
    "a restarted node votes while the old primary's lease is valid, so the old primary serves stale reads",
    {
      file: 'replication.ts',
      from: 'lastContactAt: clock.monotonic(),',
      to: 'lastContactAt: Number.NEGATIVE_INFINITY,',
    },
  ),
  oneEdit(
    'read-leases-not-awaited',
    'a new primary does not wait for the read leases of synchronous replicas, which then serve stale reads',
    { file: 'primary.ts', from: 'readsSince: now,', to: 'readsSince: Number.NEGATIVE_INFINITY,' },
  ),
  oneEdit(
    'joins-early',
    'a wiped node votes before it has caught up, so a primary without the acknowledged writes is elected',
    { file: 'replica.ts', from: 'matches && has >= message.length', to: 'matches' },
  ),
];

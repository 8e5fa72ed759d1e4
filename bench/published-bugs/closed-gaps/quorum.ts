/** Bugs in `quorum` that the suite once missed, or found only with white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const quorum: readonly Bug[] = [
  oneEdit('too-few-donors', 'a wiped replica recovers from one peer too few, so a write on a bare quorum is lost', {
    file: 'anti-entropy.ts',
    from: 'others + 2 - settings.write',
    to: 'others + 1 - settings.write',
  }),
  oneEdit(
    'write-back-threshold-is-r',
    'a read skips the write-back if R replicas agree, although R < W, so a later read returns an older value',
    { file: 'coordinator.ts', from: 'stale.length < settings.write', to: 'stale.length < settings.read' },
  ),
  oneEdit(
    'applied-before-sync',
    'a replica serves a write before it is synced, so a power failure undoes a value that was read',
    {
      file: 'store.ts',
      from: "write({ kind: 'cell', key, cell }, () => {\n        apply(key, cell);",
      to: "apply(key, cell); write({ kind: 'cell', key, cell }, () => {",
    },
  ),
  oneEdit(
    'hints-not-replayed',
    'a restarted node forgets its hints, so without anti-entropy a replica never gets the writes that it missed',
    {
      file: 'store.ts',
      from: "else if (record.kind === 'hint') addHint(record);",
      to: "else if (record.kind === 'hint') continue;",
    },
  ),
];

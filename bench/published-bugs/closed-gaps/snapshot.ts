/** Bugs in the `snapshot` mechanism that the suite once missed. Clients now see each of them. */
import { type Bug, oneEdit } from '../bug.ts';

export const snapshot: readonly Bug[] = [
  oneEdit('exact-balance-refused', 'A transfer of the whole balance is refused.', {
    file: 'bank.ts',
    from: 'branch.balance(from) < amount',
    to: 'branch.balance(from) <= amount',
  }),
  oneEdit(
    'logs-not-resynced',
    'A log whose sync failed is not rewritten, so the fallback to an older snapshot loses transfers.',
    {
      file: 'saved-state.ts',
      from: 'replayed: logs',
      to: 'replayed: []',
    },
  ),
  oneEdit('kept-counts-deltas', 'After a restart, an incremental snapshot is kept as the fallback, without its base.', {
    file: 'saved-state.ts',
    from: 'read(disk, number, options)?.[0] === true',
    to: 'read(disk, number, options) !== undefined',
  }),
  oneEdit('all-logs-assumed', 'A branch without a readable snapshot starts empty, although its first logs are gone.', {
    file: 'saved-state.ts',
    from: 'logs.at(-1) === logs.length',
    to: 'logs.length > 0',
  }),
];

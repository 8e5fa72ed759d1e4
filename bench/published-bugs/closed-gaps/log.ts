/** Bugs in the durable log that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const log: readonly Bug[] = [
  oneEdit(
    'unused-offsets-count-as-retained',
    'after a restart, unused offsets count towards the retention limit, so messages expire too early',
    { file: 'segments.ts', from: 'others.filter((message) => message !== undefined).length', to: 'others.length' },
  ),
  oneEdit('late-copy-appended', "a late copy of a message that is older than its producer's latest is appended again", {
    file: 'segments.ts',
    from: 'number > before.number',
    to: 'number !== before.number',
  }),
  oneEdit(
    'durable-offset-lags',
    'after syncs complete out of order, polls no longer return the newest acknowledged messages',
    {
      file: 'segments.ts',
      from: 'while (synced.delete(durable)) durable++;',
      to: 'if (synced.delete(durable)) durable++;',
    },
  ),
  oneEdit(
    'snapshot-has-unsynced-messages',
    'the producer snapshot includes a message that a power failure erases, and its retry is acknowledged without an append',
    {
      file: 'segments.ts',
      from: 'producers.save([...expired],',
      to: 'producers.save([...newest],',
    },
  ),
];

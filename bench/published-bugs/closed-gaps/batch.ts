/** Bugs that clients could not see until the store's request log was checked. */
import { type Bug, oneEdit } from '../bug.ts';

export const batch: readonly Bug[] = [
  oneEdit('full-batch-waits', 'a full batch keeps growing until its window ends', {
    file: 'batch.ts',
    from: 'buffer.length >= settings.batchItems',
    to: 'buffer.length >= settings.bufferItems',
  }),
  oneEdit('halves-inherit-retries', 'the parts of a batch that needed retries give up too early', {
    file: 'batch.ts',
    from: 'send(part, nameOf(), settings.attempts)',
    to: 'send(part, nameOf(), retriesLeft)',
  }),
  oneEdit('error-not-retried', 'a single error of the store leaves the outcome of a whole batch unknown', {
    file: 'batch.ts',
    from: 'isUndecided && retriesLeft > 0',
    to: 'answer === undefined && retriesLeft > 0',
  }),
];

/** Bugs in `rate-limit` that the suite once missed, or found only in the nodes' own reports. */
import { type Bug, oneEdit } from '../bug.ts';

export const rateLimit: readonly Bug[] = [
  oneEdit('fraction-rounded-up', 'the quota node lends a token that has only begun to refill', {
    file: 'rate-limit.ts',
    from: 'Math.floor(left)',
    to: 'Math.ceil(left)',
  }),
  oneEdit('refresh-does-nothing', 'users stay limited after an operator has reset the quotas', {
    file: 'rate-limit.ts',
    from: 'limits.clear()',
    to: 'limits.size',
  }),
];

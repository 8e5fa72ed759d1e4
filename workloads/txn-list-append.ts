/**
 * Transactions over several lists, which append values and read whole lists: the workload from which most can be concluded
 * about isolation, because a read tells the order of all writes before it (Kingsbury & Alvaro 2020; `elle.list-append`).
 *
 * Action: `txn`, with the input `[[f, key, value], …]`: `append` a number that is used once for its key, or `r` with null.
 * Its output is the same with what was read in place of null. ok means committed, `fail` certainly aborted.
 *
 * Options: those of `txn-steps.ts`.
 */
import { transactional } from '../checkers/transactions/transactional.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { levelsOf, transactionsOf } from './lib/txn-steps.ts';

export const txnListAppend = defineWorkload({
  name: 'txn-list-append',
  about: 'transactions that append to lists and read them, to be strict-serializable together',
  model: 'list-append',
  ...transactionsOf('append'),
  checkers: (options) =>
    levelsOf(options).map((consistency) => transactional({ workload: 'list-append', consistency })),
});

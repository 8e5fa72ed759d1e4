/**
 * Transactions that append to lists and read whole lists. This is the most informative isolation test, because each read
 * reveals the order of all earlier writes (Kingsbury and Alvaro, 2020; `elle.list-append`).
 *
 * Actions:
 * - `txn`: Input: a list of steps, each `['append', key, value]` or `['r', key, null]`. Values are unique within their key.
 *   Output: the same steps, with each null replaced by the list that was read. `ok` means committed, `fail` aborted.
 */
import { transactional } from '../checkers/transactions/transactional.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { levelsOf, type TransactionOptions, transactionsOf } from './lib/txn-steps.ts';

export interface TxnListAppendOptions extends TransactionOptions {}

export const txnListAppend = defineWorkload({
  name: 'txn-list-append',
  about: 'Transactions that append to and read lists. Checks isolation (default: strict serializability).',
  model: 'list-append',
  ...transactionsOf('append'),
  checkers: (options) =>
    levelsOf(options).map((consistency) => transactional({ workload: 'list-append', consistency })),
});

/**
 * Transactions that write and read registers (`elle.rw-register`). A read shows only the latest value, so this reveals less
 * than `txn-list-append`. Use it for totally available stores, which can offer only registers.
 *
 * As in Maelstrom (`:wfr-keys?`), a write that follows a read of the same key in one transaction is ordered after the value
 * that was read. Without that assumption no dirty write could be detected.
 *
 * Actions:
 * - `txn`: Input: a list of steps, each `['w', key, value]` or `['r', key, null]`. Values are unique within their key.
 *   Output: the same steps with the values that were read, or null for a key that was never written.
 */
import { transactional } from '../checkers/transactions/transactional.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { levelsOf, type TransactionOptions, transactionsOf } from './lib/txn-steps.ts';

export interface TxnRwRegisterOptions extends TransactionOptions {}

export const txnRwRegister = defineWorkload({
  name: 'txn-rw-register',
  about: 'Transactions that write and read registers. Checks isolation (default: strict serializability).',
  model: 'rw-register',
  ...transactionsOf('w'),
  checkers: (options) =>
    levelsOf(options).map((consistency) =>
      transactional({ workload: 'rw-register', consistency, registers: { wfr: true } }),
    ),
});

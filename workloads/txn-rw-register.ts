/**
 * Transactions over several registers, which write values and read them (`elle.rw-register`). A read shows one value and not
 * what was there before, so less can be concluded than from lists; but registers are what a store that is available under
 * every partition can offer.
 *
 * Who reads a key and then writes it is taken to have put the new value after the one that was read, as
 * in Maelstrom (`:wfr-keys?`). Without that no dirty write could ever be told.
 *
 * Action: `txn`, with the input `[[f, key, value], …]`: `w` a number that is used once for its key, or `r` with null. Its
 * output is the same with what was read in place of null, and null where nothing was written. Options: those of
 * `txn-steps.ts`.
 */
import { transactional } from '../checkers/transactions/transactional.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import { levelsOf, transactionsOf } from './lib/txn-steps.ts';

export const txnRwRegister = defineWorkload({
  name: 'txn-rw-register',
  about: 'transactions that write registers and read them, to be as isolated as is asked for',
  model: 'rw-register',
  ...transactionsOf('w'),
  checkers: (options) =>
    levelsOf(options).map((consistency) =>
      transactional({ workload: 'rw-register', consistency, registers: { wfr: true } }),
    ),
});

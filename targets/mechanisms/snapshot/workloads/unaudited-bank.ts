/** The `bank` workload without its final reads, for runs after which a branch must refuse every request. */
import { conservation } from '../../../../checkers/transactions/conservation.ts';
import { defineWorkload } from '../../../../harness/core/model/define.ts';
import { bank } from '../../../../workloads/bank.ts';

export const unauditedBank = defineWorkload({
  name: 'unaudited-bank',
  about: 'transfers and reads of all accounts, without final reads',
  generator: bank.generator,
  checkers: () => [conservation({ mayBeNegative: false })],
});

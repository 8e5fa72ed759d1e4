/**
 * Transfers money between accounts, as in Jepsen's bank workload. The total must never change, so a read of all accounts
 * exposes a partly applied transfer. The accounts are `a0`, `a1` and so on, and each starts with 100.
 *
 * Actions:
 * - `transfer`: Input: `[from, to, amount]`. Output: ignored. Completes as `fail` if the balance is too low.
 * - `read`: Input: null. Output: an object with the balance of every account by name.
 */
import { conservation } from '../checkers/transactions/conservation.ts';
import { transfers } from '../checkers/transactions/transfers.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, JsonObject } from '../harness/core/model/types.ts';
import type { Random } from '../harness/core/util/random.ts';
import { askEachNode } from './lib/final-reads.ts';
import { type FinalReadOptions, numberOption } from './lib/options.ts';

export interface BankOptions extends FinalReadOptions {
  /** The number of accounts, at least 2. Default: 8. */
  readonly accounts?: number;
  /** The share of operations that are reads, from 0 to 1. Default: 0.2. */
  readonly readShare?: number;
  /** The largest amount of a transfer. Default: 10. */
  readonly most?: number;
  /** Allows negative balances. Default: false. */
  readonly mayBeNegative?: boolean;
}

export const initialBalance = 100;
export const accountName = (index: number): string => `a${index}`;

const accountsIn = (options: JsonObject): number => numberOption(options, 'accounts', 8, 2);

export const bank = defineWorkload({
  name: 'bank',
  about: 'Transfers money between accounts. Checks that every read sees the same total.',
  generator({ rate, options }) {
    const accounts = accountsIn(options);
    const readShare = numberOption(options, 'readShare', 0.2);
    const maxAmount = numberOption(options, 'most', 10, 1);
    const draw = (random: Random): Invocation => {
      if (random.chance(readShare)) return { action: 'read', input: null };
      const from = random.int(0, accounts - 1);
      const to = (from + random.int(1, accounts - 1)) % accounts;
      return { action: 'transfer', input: [accountName(from), accountName(to), random.int(1, maxAmount)] };
    };
    const operations: Generator = {
      next: ({ random, free }) => ({
        kind: 'invoke',
        invocation: draw(random),
        thread: random.pick(free),
        next: operations,
      }),
    };
    return stagger(rate, operations);
  },
  final: (plan) => askEachNode(plan, { action: 'read', input: null }),
  checkers: (options) => [
    conservation({ total: initialBalance * accountsIn(options), mayBeNegative: options.mayBeNegative === true }),
    transfers({ initial: initialBalance }),
  ],
});

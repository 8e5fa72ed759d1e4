/**
 * Money that moves between accounts and is never made or lost, as in Jepsen's workload of this name: a read of all accounts at once that
 * saw half of a transfer has another total.
 *
 * Actions: `transfer` (input: `[from, to, amount]`; `fail` where there was not enough), `read` (output: the balance of every account, by its name).
 * The accounts are `a0`, `a1` …, and each has 100 at first.
 *
 * Options: `accounts` (8), `readShare` (0.2), `most` (in one transfer, 10), `mayBeNegative` (false).
 */
import { conservation } from '../checkers/transactions/conservation.ts';
import { transfers } from '../checkers/transactions/transfers.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger, transform } from '../harness/core/generators/generators.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { Invocation, JsonObject } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import type { Random } from '../harness/core/util/random.ts';
import { finalReads } from './lib/keys.ts';
import { numberOption } from './lib/options.ts';

/** What each account has at first. */
export const initialBalance = 100;
export const accountName = (index: number): string => `a${index}`;

const accountsIn = (options: JsonObject): number => numberOption(options, 'accounts', 8, 2);

export const bank = defineWorkload({
  name: 'bank',
  about: 'transfers between accounts, and reads of all of them: none may see half of a transfer',
  generator({ rate, options }) {
    const accounts = accountsIn(options);
    const readShare = numberOption(options, 'readShare', 0.2);
    const most = numberOption(options, 'most', 10, 1);
    const draw = (random: Random): Invocation => {
      if (random.chance(readShare)) return { action: 'read', input: null };
      const from = random.int(0, accounts - 1);
      const to = (from + random.int(1, accounts - 1)) % accounts;
      return { action: 'transfer', input: [accountName(from), accountName(to), random.int(1, most)] };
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
  final: (plan) =>
    transform(
      ({ node }) => ({ action: 'read', input: null, ...defined({ node }) }),
      finalReads(plan, { live: 1, operationsPerKey: Number.POSITIVE_INFINITY, total: 1 }),
    ),
  checkers: (options) => [
    conservation({ total: initialBalance * accountsIn(options), mayBeNegative: options.mayBeNegative === true }),
    transfers({ initial: initialBalance }),
  ],
});

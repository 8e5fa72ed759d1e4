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
import type { Invocation, Json, JsonObject } from '../harness/core/model/types.ts';
import type { Random } from '../harness/core/util/random.ts';
import { type BoundaryDraw, boundariesOf } from './lib/boundaries.ts';
import { askEachNode } from './lib/final-reads.ts';
import { booleanOption, type FinalReadOptions, numberOption } from './lib/options.ts';

export interface BankOptions extends FinalReadOptions {
  /** The number of accounts, at least 2. Default: 8. */
  readonly accounts?: number;
  /** The share of operations that are reads, from 0 to 1. Default: 0.2. */
  readonly readShare?: number;
  /** The largest amount of a transfer. Default: 10, except for the transfers of `boundaryShare`. */
  readonly most?: number;
  /** Allows negative balances. Default: false. */
  readonly mayBeNegative?: boolean;
  /** The share of transfers that move 0, a whole balance or one more than it, or that refill an empty account. Default: 0.1. */
  readonly boundaryShare?: number;
  /** Some transfers of `boundaryShare` go from an account to itself. Default: false. */
  readonly selfTransfers?: boolean;
}

export const initialBalance = 100;
export const accountName = (index: number): string => `a${index}`;

const accountsIn = (options: JsonObject): number => numberOption(options, 'accounts', 8, 2);

export const bank = defineWorkload({
  name: 'bank',
  about: 'Transfers money between accounts. Checks that every read sees the same total.',
  generator(plan) {
    const { rate, options } = plan;
    const mix: Mix = {
      readShare: numberOption(options, 'readShare', 0.2),
      maxAmount: numberOption(options, 'most', 10, 1),
      limit: numberOption(options, 'most', Number.POSITIVE_INFINITY, 1),
      selfTransfers: booleanOption(options, 'selfTransfers', false),
      boundary: boundariesOf(plan, 0.1),
    };
    return stagger(rate, operations(mix, new Array(accountsIn(options)).fill(initialBalance)));
  },
  final: (plan) => askEachNode(plan, { action: 'read', input: null }),
  checkers: (options) => [
    conservation({ total: initialBalance * accountsIn(options), mayBeNegative: options.mayBeNegative === true }),
    transfers({ initial: initialBalance }),
  ],
});

interface Mix {
  readonly readShare: number;
  readonly maxAmount: number;
  /** The largest amount of a boundary transfer. */
  readonly limit: number;
  readonly selfTransfers: boolean;
  readonly boundary: BoundaryDraw;
}

type Transfer = readonly [from: number, to: number, amount: number];

/** @param balances an estimate from the reads and the acknowledged transfers */
function operations(mix: Mix, balances: readonly number[]): Generator {
  const draw = (random: Random): Invocation => {
    if (random.chance(mix.readShare)) return { action: 'read', input: null };
    const first = random.int(0, balances.length - 1);
    const second = (first + random.int(1, balances.length - 1)) % balances.length;
    const ordinary: Transfer = [first, second, random.int(1, mix.maxAmount)];
    const [from, to, amount] = mix.boundary(() => boundaryTransfers(mix, balances, ordinary)) ?? ordinary;
    return { action: 'transfer', input: [accountName(from), accountName(to), amount] };
  };
  return {
    next({ random, free }) {
      return { kind: 'invoke', invocation: draw(random), thread: random.pick(free), next: this };
    },
    update: ({ invocation, completion }) =>
      operations(mix, completion.type === 'ok' ? balancesAfter(invocation, completion.output, balances) : balances),
  };
}

function boundaryTransfers(mix: Mix, balances: readonly number[], [from, to, amount]: Transfer): readonly Transfer[] {
  const [poorest, richest] = [Math.min(...balances), Math.max(...balances)];
  // Refill an empty account before emptying another one. Otherwise most transfers would fail.
  if (poorest <= 0 && richest > poorest)
    return [[balances.indexOf(richest), balances.indexOf(poorest), Math.min(mix.limit, initialBalance - poorest)]];
  const balance = balances[from] ?? 0;
  const transfers = [0, balance, balance + 1].map((boundary): Transfer => [from, to, boundary]);
  if (mix.selfTransfers) transfers.push([from, from, amount]);
  return transfers.filter(([, , boundary]) => boundary >= 0 && boundary <= mix.limit);
}

function balancesAfter({ action, input }: Invocation, output: Json, balances: readonly number[]): readonly number[] {
  if (action === 'read') {
    return balances.map((estimate, index) => {
      const balance = (output as JsonObject | null)?.[accountName(index)];
      return typeof balance === 'number' ? balance : estimate;
    });
  }
  const [from, to, amount] = input as readonly [string, string, number];
  return balances.map((balance, index) => {
    const name = accountName(index);
    return balance + (name === to ? amount : 0) - (name === from ? amount : 0);
  });
}

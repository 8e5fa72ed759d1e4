/** Keeps a long history within the opening balances. A service may refuse to overdraw an account, and that is no outage. */

import type { History } from '#harness/core/model/types';
import { successesOf } from '../parts/history.ts';
import type { Transfer } from './options.ts';
import { balanceOf, payers } from './rules/comparisons.ts';

/** The contract asks for this opening balance, or else for negative balances. */
const requiredBalance = 10_000;
/** What each account keeps for the transfers between the rounds and after the last one. */
const reserve = 1000;

export interface Funds {
  /** The accounts that can still pay. */
  payers(): string[];
  /** Counts a transfer as paid, whatever its outcome. */
  spend(transfer: Transfer): void;
}

/** @param history has a read from before the first transfer */
export function fundsOf(history: History): Funds {
  const [opening] = successesOf(history, 'read');
  function limitOf(account: string): number {
    if (opening === undefined) return Infinity;
    const balance = balanceOf(opening, account);
    return balance >= requiredBalance ? balance - reserve : Infinity;
  }
  const left = new Map(payers.map((account) => [account, limitOf(account)]));
  const leftIn = (account: string): number => left.get(account) ?? 0;
  return {
    payers: () => payers.filter((account) => leftIn(account) > 0),
    spend: ({ from, amount }) => void left.set(from, leftIn(from) - amount),
  };
}

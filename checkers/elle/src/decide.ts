// Decides whether a history satisfies an isolation level, by searching for an order. `checkRegister` finds only
// anomalies whose dependencies it can infer; this search is complete, up to its budget. One search covers all levels
// from read committed to strict serializability, because each is a set of ordering rules (see decide/rules.ts).
import { canonical, forbidden } from './consistency/models.ts';
import { forcedCycle, smallestCore } from './decide/evidence.ts';
import { listsAsRegisters } from './decide/lists.ts';
import { type KnownOrder, type Problem, problemOf } from './decide/problem.ts';
import { rulesOf } from './decide/rules.ts';
import { search } from './decide/search.ts';
import { indexRegisters } from './register/indexing.ts';
import type { Anomaly, AppendOp, RegisterOp, Transaction, Value } from './types.ts';

/** The result of `decideRegister` or `decideListAppend`. */
export type Decision =
  /** `order` lists the committed transactions in commit order. */
  | { readonly verdict: 'valid'; readonly order: readonly number[] }
  | { readonly verdict: 'invalid'; readonly anomaly: Anomaly }
  | { readonly verdict: 'unknown'; readonly reason: string };

/** Options for `decideRegister`. */
export interface DecisionOptions {
  /** The value of a register before its first write. Default: null. */
  readonly initialValue?: Value | undefined;
  /** The search budget, in 32-bit words processed. Default: 200,000,000, which takes about a second. */
  readonly work?: number | undefined;
}

const strict = rulesOf('strict-serializable')!;
const snapshots = rulesOf('strong-snapshot-isolation')!;

/** The tables take two bits per pair of moments, which is 100 MB at this size. */
const maxMoments = 20_000;

/**
 * Searches for an order of a register history that satisfies `level`. Returns that order, an anomaly of type
 * `<canonical level name>-cycle-exists`, or `unknown` if the budget runs out or the level is not supported.
 *
 * It ignores aborted, intermediate and internally inconsistent reads, so run `checkRegister` first.
 *
 * @example
 * decideRegister(history, 'snapshot-isolation').verdict; // 'valid', 'invalid' or 'unknown'
 */
export function decideRegister(
  transactions: readonly Transaction<RegisterOp>[],
  level: string,
  options: DecisionOptions = {},
): Decision {
  return decide(transactions, level, options);
}

/** Like `decideRegister`, for lists, whose reads reveal the order of most writes. Run `checkListAppend` first. */
export function decideListAppend(
  transactions: readonly Transaction<AppendOp>[],
  level: string,
  options: Pick<DecisionOptions, 'work'> = {},
): Decision {
  const { registers, order } = listsAsRegisters(transactions);
  return decide(registers, level, options, order);
}

function decide(
  transactions: readonly Transaction<RegisterOp>[],
  level: string,
  { initialValue, work = 200_000_000 }: DecisionOptions,
  known?: KnownOrder,
): Decision {
  const rules = rulesOf(level);
  if (rules === undefined) return { verdict: 'unknown', reason: `the search for an order does not support ${level}` };
  const index = indexRegisters(transactions, initialValue ?? null);
  if (typeof index === 'string') return { verdict: 'unknown', reason: index };
  const problem = problemOf(transactions, index, rules, known);
  if (problem.size > maxMoments) {
    return {
      verdict: 'unknown',
      reason: `${index.committedCount} transactions exceed the size limit of the search for an order`,
    };
  }
  // Try stronger, real-time levels first. They constrain the search enough to make it fast, and their orders satisfy
  // this level too.
  const stronger = rules.order === 'time' ? [] : [strict, ...(isImpliedByStrongSnapshots(level) ? [snapshots] : [])];
  for (const other of stronger) {
    const easier = problemOf(transactions, index, other, known);
    const found = easier.size > maxMoments ? undefined : search(easier, work / 8);
    if (found?.verdict === 'ordered') return { verdict: 'valid', order: orderOf(easier, found.places) };
  }
  const answer = search(problem, work);
  if (answer.verdict === 'spent') return { verdict: 'unknown', reason: 'the search for an order exceeded its budget' };
  if (answer.verdict === 'ordered') return { verdict: 'valid', order: orderOf(problem, answer.places) };
  const type = `${canonical(level)}-cycle-exists`;
  return {
    verdict: 'invalid',
    anomaly: answer.isForced ? forcedCycle(problem, type) : smallestCore(problem, type, work),
  };
}

/** Whether strong snapshot isolation implies the level. */
function isImpliedByStrongSnapshots(level: string): boolean {
  const forbiddenTypes = forbidden(['strong-snapshot-isolation']);
  return [...forbidden([level])].every((type) => forbiddenTypes.has(type));
}

function orderOf({ commit }: Problem, places: Int32Array): number[] {
  const order = [...commit.keys()].filter((t) => commit[t]! >= 0);
  return order.sort((a, b) => places[commit[a]!]! - places[commit[b]!]!);
}

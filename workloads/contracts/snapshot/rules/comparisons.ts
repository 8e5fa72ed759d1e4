import { sumBy } from 'es-toolkit';
import { precedes } from '#harness/core/history/precedes';
import type { Interval } from '#harness/core/measure/phases';
import type { History, JsonObject, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { countWhile, runningMax } from '#harness/core/util/sorted';
import { endOf, type Injected, injected, isOk, successesOf } from '../../parts/history.ts';
import { callsOf } from '../../parts/hooks.ts';
import type { Transfer } from '../options.ts';

export const accounts = Array.from({ length: 40 }, (_, number) => `a${number}`);
export const payers = accounts.slice(0, 20);
export const payees = accounts.slice(20);

export const damage = ['bit-flip', 'cut-short'];
const powerCuts = ['power', 'torn-write'];
/** No promise says that a service saves its state when it is stopped, so a stop may lose what a kill may. */
const kills = ['kill', 'stop'];
export const crashes = [...kills, ...powerCuts];

export const balanceOf = ({ completion }: Operation, account: string): number =>
  Number((completion.output as JsonObject)[account] ?? 0);

/** Two reads. `base` is the first one after a rollback, because that shows which transfers are gone for good. */
export interface Comparison {
  readonly base: Operation;
  readonly read: Operation;
  /** The crashes and restores between the reads. */
  readonly rollbacks: readonly Injected[];
  /** If `base` shows a transfer that was sent before this time, it was on the disk, even without an acknowledgement. */
  readonly storedUntil: Nanos;
}

/** What was saved before one crash must also survive the next ones, so a base is compared with this many earlier ones. */
const earlierBases = 8;

export function comparisonsOf(history: History): Comparison[] {
  // A restore with an unknown outcome may take effect at any later time.
  const restores = callsOf(history, 'restore').map((call) =>
    call.outcome === 'info' ? { ...call, until: history.endedAt } : call,
  );
  const all = [...injected(history, ...crashes, ...damage), ...restores].sort((a, b) => a.from - b.from);
  const lastEnd = runningMax(all, ({ until }) => until);
  const hasRollback = (a: Operation, b: Operation): boolean => lastEnd(({ from }) => from < endOf(b)) > a.calledAt;
  const comparisons: Comparison[] = [];
  const bases: Operation[] = [];
  for (const read of successesOf(history, 'read').filter((one) => !hasRollback(one, one))) {
    const latest = bases.at(-1);
    if (latest !== undefined && !hasRollback(latest, read)) {
      comparisons.push({ base: latest, read, rollbacks: [], storedUntil: 0 });
      continue;
    }
    for (const base of bases.slice(-earlierBases).reverse()) {
      const rollbacks = all.filter(({ from, until }) => until > base.calledAt && from < endOf(read));
      const survived = all.findLast(
        (fault) => fault.until <= base.calledAt && hitsAll(history, fault) && isAsSevere(fault, rollbacks),
      );
      comparisons.push({ base, read, rollbacks, storedUntil: survived?.from ?? 0 });
    }
    bases.push(read);
  }
  return comparisons.filter(({ base, read }) => precedes(base, read));
}

export const hitsAll = ({ header }: History, { nodes }: Injected): boolean =>
  header.nodes.every((node) => nodes.includes(node));

function isAsSevere({ nemesis }: Injected, others: readonly Injected[]): boolean {
  if (powerCuts.includes(nemesis)) return others.every((other) => crashes.includes(other.nemesis));
  return kills.includes(nemesis) && others.every((other) => kills.includes(other.nemesis));
}

/** The transfers of one account. */
export interface Statement {
  readonly account: string;
  /** How much it has paid or received between the reads. */
  moved(comparison: Comparison): number;
  /** The sum of the transfers that `base` may lack, and `read` may have. */
  mostMoved(comparison: Comparison): number;
  /** The sum of the transfers that were sent and acknowledged in this interval. */
  acknowledgedIn(interval: Interval): number;
  /** `read` lacks a transfer that was acknowledged when the resulting operation returned, or earlier. */
  firstLost(comparison: Comparison): Operation | undefined;
}

export function statementsOf({ operations }: History): Statement[] {
  const sent = operations.filter(({ action, completion }) => action === 'transfer' && completion.type !== 'fail');
  const byAccount = new Map([
    ...groupBy(sent, ({ input }) => (input as Transfer).from),
    ...groupBy(sent, ({ input }) => (input as Transfer).to),
  ]);
  return accounts.map((account) => statementOf(account, byAccount.get(account) ?? []));
}

function statementOf(account: string, sent: readonly Operation[]): Statement {
  const acknowledged = sent.filter(isOk).sort((a, b) => endOf(a) - endOf(b));
  const sumOfSent = runningSum(sent);
  const sumOfAcknowledged = runningSum(acknowledged);
  const sumOfUnknown = runningSum(sent.filter((one) => !isOk(one)));
  const sentBy = (read: Operation): number => sumOfSent((one) => !precedes(read, one));
  const acknowledgedBefore = (read: Operation): number => sumOfAcknowledged((one) => precedes(one, read));
  const sign = payers.includes(account) ? -1 : 1;
  const moved = ({ base, read }: Comparison): number => sign * (balanceOf(read, account) - balanceOf(base, account));
  const acknowledgedSince = (base: Operation, read: Operation): Operation[] =>
    acknowledged.slice(
      countWhile(acknowledged, (one) => precedes(one, base)),
      countWhile(acknowledged, (one) => precedes(one, read)),
    );
  const overlapping = memoized((base: Operation) =>
    acknowledged.filter((one) => !precedes(one, base) && !precedes(base, one)),
  );
  return {
    account,
    moved,
    mostMoved: ({ base, read }) => sentBy(read) - acknowledgedBefore(base),
    acknowledgedIn: ({ from, to }) => sumOf(acknowledged.filter((one) => one.calledAt >= from && endOf(one) <= to)),
    firstLost(comparison) {
      const { base, read, rollbacks, storedUntil } = comparison;
      // The base may have shown transfers that were not yet saved.
      const unsaved = sentBy(base) - acknowledgedBefore(base) - sumOfUnknown((one) => one.calledAt < storedUntil);
      let kept = moved(comparison) + (rollbacks.length > 0 ? unsaved : 0);
      if (kept < 0) return base;
      const maybeInBase = sumOf(overlapping(base).filter((one) => precedes(one, read)));
      if (kept >= acknowledgedBefore(read) - acknowledgedBefore(base) - maybeInBase) return undefined;
      for (const transfer of acknowledgedSince(base, read)) {
        if (precedes(base, transfer)) kept -= amountOf(transfer);
        if (kept < 0) return transfer;
      }
      return undefined;
    },
  };
}

const amountOf = ({ input }: Operation): number => (input as Transfer).amount;

const sumOf = (transfers: readonly Operation[]): number => sumBy(transfers, (one) => amountOf(one));

/** Returns a function that adds up the transfers that pass a test, as for `countWhile`. */
function runningSum(sorted: readonly Operation[]): (test: (transfer: Operation) => boolean) => number {
  const sums = [0];
  for (const transfer of sorted) sums.push((sums.at(-1) as number) + amountOf(transfer));
  return (test) => sums[countWhile(sorted, test)] as number;
}

/**
 * Compares each read with an earlier one and the transfers between them. Half of the accounts only pay and the others only receive,
 * so a lost transfer cannot cancel out another.
 */
import { formatCount, formatDuration } from '../../../harness/core/measure/format.ts';
import type { History, JsonObject, Nanos, Operation } from '../../../harness/core/model/types.ts';
import { type Anomaly, type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';
import { endOf, type Injected, injected, isOk } from '../parts/history.ts';
import { callsOf, type HookCall, hasSucceeded } from '../parts/hooks.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import type { Promises, Transfer } from './options.ts';

const accounts = Array.from({ length: 40 }, (_, number) => `a${number}`);
export const [payers, payees] = [accounts.slice(0, 20), accounts.slice(20)];

export const damage = ['bit-flip', 'cut-short'];

export const balanceOf = ({ completion }: Operation, account: string): number =>
  Number((completion.output as JsonObject)[account] ?? 0);

const name = 'balances';

export const balances = (promises: Promises): Checker => ({
  name,
  check(history) {
    const [first, ...later] = readsOf(history);
    if (first === undefined || later.length === 0) return unknown(name, 'the balances were not read twice');
    const anomalies = [
      later.flatMap((read) => wrongTotal(first, read)),
      comparisonsOf(history).flatMap((one) => [...excess(history, one), ...forbiddenLoss(history, one, promises)]),
      later.flatMap((read) => startedEmpty(history, first, read, promises)),
    ].flatMap((found) => found.slice(0, 5));
    if (anomalies[0] !== undefined) return invalid(name, anomalies, anomalies[0].because);
    return valid(
      name,
      `${formatCount(later.length + 1)} reads had the same total, and every transfer that they had to`,
    );
  },
});

export const lostTime = (atMost: Nanos): Checker =>
  limit({
    promise: 'loses',
    atMost,
    margin: transitMargin,
    unit: 'time',
    anomaly: 'lost-write',
    measure: (history) =>
      comparisonsOf(history).flatMap(({ lost, read, rollbacks }) => {
        const [crash] = rollbacks;
        if (crash === undefined || rollbacks.some(({ nemesis }) => !['kill', 'power'].includes(nemesis))) return [];
        // No service can keep its interval on a disk that is slow or full.
        const disk = injected(history, 'disk-slow', 'disk-full').find(
          ({ from, until }) => from <= crash.from && until >= crash.from,
        );
        const to = (disk ?? crash).from;
        if (lost === undefined || endOf(lost) >= to)
          return { value: 0, from: to, to, seen: 'no loss of a transfer from before a fault was seen' };
        const value = to - endOf(lost);
        const seen = `a crash lost a transfer that had been acknowledged at least ${formatDuration(value)} earlier`;
        return { value, from: endOf(lost), to, seen, operations: [lost.index, read.index] };
      }),
  });

/** One account in two reads. */
interface Comparison {
  readonly account: string;
  readonly base: Operation;
  readonly read: Operation;
  /** How much it has paid or received between them. */
  readonly moved: number;
  /** Those that `base` may lack, and `read` may have. */
  readonly transfers: readonly Operation[];
  /** The crashes and restores between the reads. */
  readonly rollbacks: readonly Injected[];
  /** `read` lacks a transfer that was acknowledged when this operation returned, or earlier. */
  readonly lost: Operation | undefined;
}

const readsOf = ({ operations }: History): Operation[] =>
  operations.filter((one) => one.action === 'read' && isOk(one));

const sumOf = (transfers: readonly Operation[]): number =>
  transfers.reduce((sum, { input }) => sum + (input as Transfer).amount, 0);

/** The base is the first read after a rollback, because it shows which transfers are gone for good. */
function comparisonsOf(history: History): Comparison[] {
  // A restore with an unknown outcome may take effect at any later time.
  const restores = callsOf(history, 'restore').map((call) =>
    call.outcome === 'info' ? { ...call, until: history.endedAt } : call,
  );
  const all = [...injected(history, 'kill', 'power', ...damage), ...restores].sort((a, b) => a.from - b.from);
  const between = (a: Operation, b: Operation): Injected[] =>
    all.filter(({ from, until }) => until > a.calledAt && from < endOf(b));
  const reads = readsOf(history).filter((read) => between(read, read).length === 0);
  const bases = reads.filter(
    (read, position) => position === 0 || between(reads[position - 1] as Operation, read).length > 0,
  );
  const sent = history.operations.filter(
    ({ action, completion }) => action === 'transfer' && completion.type !== 'fail',
  );
  return accounts.flatMap((account) => {
    const own = sent
      .filter(({ input }) => Object.values(input as Transfer).includes(account))
      .sort((a, b) => endOf(a) - endOf(b));
    return reads.flatMap((read) => {
      const base = bases.findLast((one) => one !== read && endOf(one) <= read.calledAt);
      if (base === undefined) return [];
      const rollbacks = between(base, read);
      const moved = (balanceOf(read, account) - balanceOf(base, account)) * (payers.includes(account) ? -1 : 1);
      const transfers = own.filter((one) => one.calledAt <= endOf(read) && (!isOk(one) || endOf(one) > base.calledAt));
      const due = transfers.filter((one) => isOk(one) && one.calledAt >= endOf(base) && endOf(one) <= read.calledAt);
      // The base may have shown transfers that were not yet saved.
      const kept =
        moved + (rollbacks.length > 0 ? sumOf(transfers.filter(({ calledAt }) => calledAt < endOf(base))) : 0);
      const lost = [base, ...due].find((_, count) => sumOf(due.slice(0, count)) > kept);
      return { account, base, read, moved, transfers, rollbacks, lost };
    });
  });
}

const anomaly = (name: string, because: string, earlier: Operation, read: Operation): Anomaly[] => [
  { name, because, operations: [earlier.index, read.index], at: endOf(read) },
];

function wrongTotal(first: Operation, read: Operation): Anomaly[] {
  const [before, after] = [first, read].map((one) =>
    accounts.reduce((sum, account) => sum + balanceOf(one, account), 0),
  );
  if (before === after) return [];
  const seen = Number.isNaN(after) ? 'a balance was not a number' : `the balances added up to ${after}`;
  return anomaly('wrong-total', `Wrong total: ${seen}, but the total had been ${before}.`, first, read);
}

const changeOf = ({ account, base, read, rollbacks: [fault] }: Comparison): string =>
  `${account} went from ${balanceOf(base, account)} to ${balanceOf(read, account)}${fault === undefined ? '' : ` across \`${fault.options.action ?? fault.nemesis}\``}`;

const snapshotBefore = (history: History, { from }: Injected): Injected | undefined =>
  callsOf(history, 'snapshot').findLast((call) => hasSucceeded(call) && call.until <= from);

const isRestore = (fault: Injected): fault is HookCall => fault.options.action === 'restore';

function excess(history: History, comparison: Comparison): Anomaly[] {
  const { base, read, moved, transfers, rollbacks } = comparison;
  // After a second damage, the service may use a snapshot with transfers that the first one had removed.
  if (rollbacks.length > 0 && injected(history, ...damage).some(({ from }) => from < base.calledAt)) return [];
  const restore = rollbacks.find((fault) => isRestore(fault) && hasSucceeded(fault));
  const saved = restore && snapshotBefore(history, restore);
  // Another call may have saved a later state.
  const isLast =
    restore !== undefined &&
    callsOf(history, 'snapshot').every(
      (call) => call.from >= restore.until || (hasSucceeded(call) && call.until <= restore.from),
    );
  const isUndone = (one: Operation): boolean =>
    isLast && saved !== undefined && isOk(one) && one.calledAt >= saved.until && endOf(one) <= restore.from;
  const most = sumOf(transfers.filter((one) => !isUndone(one)));
  if (!(moved > most)) return [];
  const which = restore === undefined ? 'its transfers' : 'its transfers up to the snapshot';
  return anomaly(
    'wrong-balance',
    `Wrong balance: ${changeOf(comparison)}, but ${which} add up to only ${most}.`,
    base,
    read,
  );
}

function forbiddenLoss(history: History, comparison: Comparison, { loses }: Promises): Anomaly[] {
  const { lost, read, rollbacks } = comparison;
  const [first] = rollbacks;
  if (lost === undefined) return [];
  const because = `Lost write: ${changeOf(comparison)}, so it lacks a transfer that had been acknowledged`;
  if (first === undefined || (loses === 'nothing' && !rollbacks.some(isRestore)))
    return anomaly('lost-write', `${because}.`, lost, read);
  if (rollbacks.some(({ nemesis }) => damage.includes(nemesis))) return [];
  const saved = snapshotBefore(history, first);
  return saved !== undefined && endOf(lost) <= saved.from
    ? anomaly('lost-write', `${because} before a complete snapshot began.`, lost, read)
    : [];
}

/** After damage, any earlier snapshot will do, but not the state from before the first one. */
function startedEmpty(history: History, first: Operation, read: Operation, { loses }: Promises): Anomaly[] {
  const [fault] = injected(history, ...damage);
  const transfer = history.operations.find((one) => one.action === 'transfer' && isOk(one));
  if (fault === undefined || transfer === undefined || fault.until > read.calledAt || transfer.calledAt < endOf(first))
    return [];
  const savedUntil = snapshotBefore(history, fault)?.from ?? (typeof loses === 'number' ? fault.from - 2 * loses : 0);
  if (
    endOf(transfer) > savedUntil ||
    accounts.some((account) => balanceOf(read, account) !== balanceOf(first, account))
  )
    return [];
  return anomaly(
    'lost-write',
    'Lost write: with a damaged snapshot, the service started without any of its transfers, and gave no error.',
    transfer,
    read,
  );
}

/**
 * A snapshot has the state of one moment, so transfers between accounts never change their total. A crash or a restore may undo
 * transfers only as far as `loses` allows, and none from before a complete snapshot.
 *
 * This history fails with `wrong-total`:
 *
 *     read                    a: 10, b: 10
 *     transfer 3 from a to b  ok, during a snapshot
 *     kill
 *     read                    a: 10, b: 13
 */
import { sumBy } from 'es-toolkit';
import { precedes } from '#harness/core/history/precedes';
import { formatCount, formatDuration } from '#harness/core/measure/format';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import { type Anomaly, abstained, type Checker, invalid, valid } from '#harness/core/model/verdict';
import type { Given } from '../parts/definition.ts';
import { endOf, type Injected, injected, isOk, successesOf } from '../parts/history.ts';
import { callsOf, type HookCall, hasSucceeded } from '../parts/hooks.ts';
import { limit, transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import {
  accounts,
  balanceOf,
  type Comparison,
  comparisonsOf,
  crashes,
  damage,
  hitsAll,
  type Statement,
  statementsOf,
} from './rules/comparisons.ts';

export const model = ({ promises }: Pick<Given<Promises>, 'promises'>): Checker[] => [
  balances(promises),
  ...(typeof promises.loses === 'number' ? [lostTime(promises.loses)] : []),
];

const name = 'balances';
const maxExamples = 5;

export const balances = (promises: Promises): Checker => ({
  name,
  check(history) {
    const [first, ...later] = successesOf(history, 'read');
    if (first === undefined || later.length === 0) return abstained(name, 'the balances were not read twice');
    const run = { history, promises, snapshots: callsOf(history, 'snapshot'), damaged: injected(history, ...damage) };
    const anomalies = [
      later.flatMap((read) => wrongTotal(first, read)),
      wrongBalances(run),
      later.flatMap((read) => startedEmpty(run, first, read)),
    ].flatMap((found) => found.slice(0, maxExamples));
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
    measure(history) {
      const statements = statementsOf(history);
      return comparisonsOf(history).flatMap((comparison) => {
        const { read, rollbacks } = comparison;
        if (rollbacks[0] === undefined || rollbacks.some(({ nemesis }) => !crashes.includes(nemesis))) return [];
        const to = couldSaveUntil(history, rollbacks[0]);
        const [lost] = statements.flatMap((one) => one.firstLost(comparison) ?? []).sort((a, b) => endOf(a) - endOf(b));
        if (lost === undefined || endOf(lost) >= to)
          return { value: 0, from: to, to, seen: 'no loss of a transfer from before a fault was seen' };
        const value = to - endOf(lost);
        const seen = `a crash lost a transfer that had been acknowledged at least ${formatDuration(value)} earlier`;
        return { value, from: endOf(lost), to, seen, operations: [lost.index, read.index] };
      });
    },
  });

function couldSaveUntil(history: History, crash: Injected): Nanos {
  // A torn write is recorded only when the power is already off.
  if (crash.nemesis === 'torn-write') {
    return history.operations.findLast((one) => isOk(one) && endOf(one) <= crash.from)?.calledAt ?? 0;
  }
  // No service can keep its interval on a disk that is slow or full.
  const disk = injected(history, 'disk-slow', 'disk-full').find(
    ({ from, until }) => from <= crash.from && until >= crash.from,
  );
  return (disk ?? crash).from;
}

interface Run {
  readonly history: History;
  readonly promises: Promises;
  readonly snapshots: readonly HookCall[];
  readonly damaged: readonly Injected[];
}

const anomaly = (
  name: string,
  because: string,
  earlier: Operation,
  read: Operation,
  statement?: Statement,
): Anomaly[] => [
  {
    name,
    because,
    operations: [earlier.index, read.index],
    at: endOf(read),
    ...(statement && { keys: [statement.account] }),
  },
];

function wrongTotal(first: Operation, read: Operation): Anomaly[] {
  const [before, after] = [first, read].map((one) => sumBy(accounts, (account) => balanceOf(one, account)));
  if (before === after) return [];
  const seen = Number.isNaN(after) ? 'a balance was not a number' : `the balances added up to ${after}`;
  return anomaly('wrong-total', `Wrong total: ${seen}, but the total had been ${before}.`, first, read);
}

function wrongBalances(run: Run): Anomaly[] {
  const statements = statementsOf(run.history);
  const found: Anomaly[] = [];
  for (const comparison of comparisonsOf(run.history)) {
    for (const statement of statements) {
      found.push(...excess(run, statement, comparison), ...forbiddenLoss(run, statement, comparison));
    }
    if (found.length >= maxExamples) break;
  }
  return found;
}

function changeOf({ account }: Statement, { base, read, rollbacks: [fault] }: Comparison): string {
  const [before, after] = [balanceOf(base, account), balanceOf(read, account)];
  const change = before === after ? `still had its earlier balance of ${before}` : `went from ${before} to ${after}`;
  return `${account} ${change}${fault === undefined ? '' : ` after \`${fault.options.action ?? fault.nemesis}\``}`;
}

const snapshotBefore = ({ snapshots }: Run, { from }: Injected): Injected | undefined =>
  snapshots.findLast((call) => hasSucceeded(call) && call.until <= from);

const isRestore = (fault: Injected): fault is HookCall => fault.options.action === 'restore';

function excess(run: Run, statement: Statement, comparison: Comparison): Anomaly[] {
  const { base, read, rollbacks } = comparison;
  // After a second damage, the service may use a snapshot with transfers that the first one had removed.
  if (rollbacks.length > 0 && run.damaged.some(({ from }) => from < base.calledAt)) return [];
  const restore = rollbacks.find((fault) => isRestore(fault) && hasSucceeded(fault));
  const saved = restore && restoredSnapshot(run, restore);
  const undone = saved ? statement.acknowledgedIn({ from: Math.max(saved.until, endOf(base)), to: restore.from }) : 0;
  const most = statement.mostMoved(comparison) - undone;
  // Not `<=`: a balance that is no number is left to `wrongTotal`.
  if (!(statement.moved(comparison) > most)) return [];
  const which = restore === undefined ? 'its transfers' : 'its transfers up to the snapshot';
  const because = `Wrong balance: ${changeOf(statement, comparison)}, but ${which} add up to only ${most}.`;
  return anomaly('wrong-balance', because, base, read, statement);
}

/** Undefined if another call may have saved a later state. One with an unknown outcome may go on until the next crash. */
function restoredSnapshot(run: Run, restore: Injected): Injected | undefined {
  const { history, snapshots } = run;
  const saved = snapshotBefore(run, restore);
  if (saved === undefined) return undefined;
  const crash = injected(history, ...crashes).findLast((one) => one.until <= saved.from && hitsAll(history, one));
  const isOver = ({ from, until, outcome }: HookCall): boolean =>
    outcome === 'info' ? from < (crash?.until ?? 0) : until <= saved.until;
  return snapshots.every((call) => call.from >= restore.until || isOver(call)) ? saved : undefined;
}

function forbiddenLoss(run: Run, statement: Statement, comparison: Comparison): Anomaly[] {
  const { read, rollbacks } = comparison;
  const lost = statement.firstLost(comparison);
  const [first] = rollbacks;
  if (lost === undefined) return [];
  const shortfall =
    statement.acknowledgedIn({ from: endOf(comparison.base), to: read.calledAt }) - statement.moved(comparison);
  const extent = shortfall > 0 ? ` The transfers that it lost add up to at least ${shortfall}.` : '';
  const because = `Lost write: ${changeOf(statement, comparison)}, so it lacks a transfer that had been acknowledged`;
  if (first === undefined || (run.promises.loses === 'nothing' && !rollbacks.some(isRestore)))
    return anomaly('lost-write', `${because}.${extent}`, lost, read, statement);
  if (rollbacks.some(({ nemesis }) => damage.includes(nemesis))) return [];
  const saved = snapshotBefore(run, first);
  return saved !== undefined && endOf(lost) <= saved.from
    ? anomaly('lost-write', `${because} before a complete snapshot began.${extent}`, lost, read, statement)
    : [];
}

/** After this many times `loses`, a transfer is in a snapshot, even if it just missed one. Fewer could blame a correct service. */
const intervalsUntilSaved = 2;

/** After damage, any earlier snapshot will do, but not the state from before the first one. */
function startedEmpty(run: Run, first: Operation, read: Operation): Anomaly[] {
  const { loses } = run.promises;
  const [fault] = run.damaged;
  const transfer = run.history.operations.find((one) => one.action === 'transfer' && isOk(one));
  if (fault === undefined || transfer === undefined || fault.until > read.calledAt || !precedes(first, transfer))
    return [];
  const savedByTimer = typeof loses === 'number' ? fault.from - intervalsUntilSaved * loses : 0;
  const savedUntil = snapshotBefore(run, fault)?.from ?? savedByTimer;
  const hasFirstBalances = accounts.every((account) => balanceOf(read, account) === balanceOf(first, account));
  if (endOf(transfer) > savedUntil || !hasFirstBalances) return [];
  return anomaly(
    'lost-write',
    'Lost write: with a damaged snapshot, the service started without any of its transfers, and gave no error.',
    transfer,
    read,
  );
}

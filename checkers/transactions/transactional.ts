/**
 * Checks transactions with elle-ts: finds the isolation levels that the history rules out, and fails if the required level is
 * among them.
 *
 * A history without times (`facts.timeless`: Plume, AWDIT, dbcop) has no real-time order, so its strongest level is
 * `strong-session-serializable` instead of `strict-serializable`.
 */

import {
  type CheckOptions,
  forbidden,
  friendly,
  isModel,
  type RegisterOptions,
  type Result,
  suggestModel,
} from 'pitchpole/elle-ts';
import { formatDuration } from '../../harness/core/measure/format.ts';
import type { History, Json, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, CycleStep, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { type DirtyRead, dirtyReadsIn, withoutDirtyReads } from './dirty-reads.ts';
import { checkListLevels, checkRegisterLevels, type LevelResult } from './isolation-levels.ts';
import { titleOf } from './plain-names.ts';
import { serialLevels, serialOrder } from './serial-order.ts';
import { appendsOf, registersOf, type TransactionWorkload } from './transactions.ts';

export interface TransactionalOptions {
  /** The kind of transactions. Lists reveal more anomalies than registers. Default: `list-append`. */
  readonly workload?: TransactionWorkload;
  /** The required isolation level, by any of its names in elle-ts. Default: `strict-serializable`, or `strong-session-serializable` without times. */
  readonly consistency?: string;
  /** For `rw-register`: assumptions about single keys, and their initial value. Default: no assumptions, and null. */
  readonly registers?: Omit<RegisterOptions, keyof CheckOptions>;
  /** Add the order that proves the level to the verdict's details, if a search found one. Default: false. */
  readonly certificate?: boolean;
}

const name = 'transactional';

/**
 * Checks `txn` operations. The input is a list of `[f, key, value]` steps, with `append` and `r` for lists or `w` and `r` for
 * registers. The output is the same list with the values that were read. The verdict's details list the `anomalyTypes`, the
 * weakest levels that are ruled out (`not`), and the strongest that are not (`strongest`). `T3` in a message is operation 3.
 */
export const transactional = (options: TransactionalOptions = {}): Checker =>
  withProofs(levelChecker(options, true), { recheck: levelChecker(options, false).check });

/** @param probes also find out which other levels are ruled out */
const levelChecker = (
  { workload = 'list-append', consistency, registers = {}, certificate = false }: TransactionalOptions,
  probes: boolean,
): Checker => ({
  name,
  check(history) {
    if (history.operations.length === 0) return valid(name, 'no transactions to check');
    const timeless = history.header.facts?.timeless === true;
    const level = friendly(consistency ?? (timeless ? 'strong-session-serializable' : 'strict-serializable'));
    if (!isModel(level)) {
      const near = suggestModel(level);
      return unknown(name, `no consistency model \`${level}\`${near === undefined ? '' : `; did you mean ${near}?`}`);
    }
    const result = analyze(history, workload, level, registers, probes);
    if (typeof result === 'string') return unknown(name, result);
    const searched =
      workload === 'rw-register' && result.verdict === 'unknown' && searchOrder(history, level, registers);
    if (searched) return searched;
    return verdictOf(history, certificate ? result : { ...result, order: undefined }, level, timeless);
  },
});

/** If a value was written twice, a read does not identify its write, but a search can still decide. */
function searchOrder(history: History, level: string, { initialValue }: RegisterOptions): Verdict | undefined {
  const serial = serialLevels.find((candidate) => candidate === level);
  if (serial === undefined || initialValue !== undefined || history.operations.length > 500) return undefined;
  if (!history.operations.some(({ completion }) => completion.type === 'ok')) return undefined;
  const verdict = serialOrder({ level: serial }).check(history);
  return verdict.valid === 'unknown' ? undefined : { ...verdict, summary: `${level}: ${verdict.summary}` };
}

function analyze(
  { operations }: History,
  workload: TransactionWorkload,
  level: string,
  options: RegisterOptions,
  probes: boolean,
): LevelResult | string {
  if (workload === 'rw-register') {
    const transactions = registersOf(operations);
    if (typeof transactions === 'string') return transactions;
    return checkRegisterLevels(transactions, level, options, probes);
  }
  const transactions = appendsOf(operations);
  return typeof transactions === 'string' ? transactions : checkListLevels(transactions, level, probes);
}

function verdictOf(history: History, result: LevelResult, level: string, timeless: boolean): Verdict {
  const { committed, transactions, microOperations } = result.counts;
  const counted = `${committed} of ${transactions} transactions committed, ${microOperations} micro-operations`;
  const { not, anomalyTypes, order } = result;
  if (result.verdict === 'unknown') {
    const undecided = committed === 0 ? '' : `${level} was neither refuted nor proven: `;
    return unknown(name, `${counted}: ${undecided}${result.reason}`);
  }
  const strongest = [...new Set(result.strongest.map((model) => (timeless ? withoutTime(model) : model)))];
  const certificate = order === undefined ? {} : { certificate: { orders: [{ operations: order }] } };
  const details = { consistency: level, anomalyTypes, not, alsoNot: result.alsoNot, strongest, ...certificate };
  const found = describeTypes(anomalyTypes);
  if (result.verdict === 'valid') {
    if (timeless && withoutTime(level) !== level) {
      return unknown(
        name,
        `${counted}: no anomaly was found, but ${level} needs real-time order and the history has no times`,
        details,
      );
    }
    const also = anomalyTypes.length === 0 ? '' : `, though not ${not.join(' nor ')} (${found})`;
    return valid(name, `${counted}: ${level}${also}`, details);
  }
  const anomalies =
    (timeless ? undefined : besideDirtyReads(history, result, level)) ?? anomaliesOf(history, result, level);
  const left = strongest.length === 0 ? 'no weaker level holds' : `not ruled out: ${strongest.join(', ')}`;
  const summary = `${counted}: not ${not.join(' nor ')} (${found}); ${left}. ${anomalies[0]?.because}`;
  return invalid(name, anomalies, summary, details);
}

function anomaliesOf(history: History, { anomalies }: LevelResult, level: string): Anomaly[] {
  const breaks = forbidden([level]);
  return anomalies.filter(({ type }) => breaks.has(type)).map((anomaly) => anomalyOf(history, anomaly));
}

/** The anomalies that remain without the dirty reads, and then those. Undefined if there are none. */
function besideDirtyReads(history: History, { anomalyTypes }: LevelResult, level: string): Anomaly[] | undefined {
  const transactions = anomalyTypes.includes('incompatible-order') ? appendsOf(history.operations) : [];
  const dirtyReads = typeof transactions === 'string' ? [] : dirtyReadsIn(transactions);
  if (typeof transactions === 'string' || dirtyReads.length === 0) return undefined;
  const rest = checkListLevels(withoutDirtyReads(transactions, dirtyReads), level, false);
  return [...anomaliesOf(history, rest, level), ...dirtyReads.map((read) => anomalyOfDirtyRead(history, read))];
}

function anomalyOfDirtyRead({ operations }: History, { writer, reader, lastReader, key, value }: DirtyRead): Anomaly {
  const read = `T${reader} read ${value} in ${JSON.stringify(key)} at ${operations[reader]?.node}`;
  return {
    name: 'dirty-read',
    because: `Dirty read: ${read}. T${writer} had appended that without an acknowledgement, and the service later dropped it, as T${lastReader} shows.`,
    operations: [writer, reader, lastReader],
    keys: [key],
    values: [value],
    ...defined({ at: operations[reader]?.returnedAt }),
  };
}

/** The `*-cycle-exists` types, one per level, are summarized as "no order". */
function describeTypes(types: readonly string[]): string {
  const named = types.filter((type) => !type.endsWith('-cycle-exists'));
  return [...named, ...(named.length < types.length ? ['no order'] : [])].join(', ');
}

function anomalyOf({ operations }: History, anomaly: Result['anomalies'][number]): Anomaly {
  const { type, transactions } = anomaly;
  const cycle = anomaly.cycle?.map((step) => withReadableTimes(step, operations));
  // The message of one of Adya's cycles only repeats its name and its steps.
  const facts = cycle !== undefined && type.startsWith('G') ? cycleSentences(cycle) : anomaly.message;
  const times = transactions.map((index): Nanos => operations[index]?.returnedAt ?? Number.NEGATIVE_INFINITY);
  const at = Math.max(...times);
  return {
    name: type,
    because: `${titleOf(anomaly)}: ${facts}`,
    operations: transactions,
    ...evidenceOf(anomaly),
    ...(Number.isFinite(at) ? { at } : {}),
    ...defined({ cycle }),
  };
}

/** Formats the times in the explanation of a step. elle-ts prints bare numbers, because it does not know their unit. */
function withReadableTimes({ from, to, type, because }: CycleStep, operations: History['operations']): CycleStep {
  const [completed, began] = [operations[from]?.returnedAt, operations[to]?.calledAt];
  if (type !== 'realtime' || completed === undefined || began === undefined) return { from, to, type, because };
  return { from, to, type, because: `T${from} completed ${formatDuration(began - completed)} before T${to} began` };
}

const cycleSentences = (cycle: readonly CycleStep[]): string =>
  `${cycle.map(({ because }) => because).join('; ')}. No order of these ${cycle.length} transactions explains that.`;

/** The keys and values on the edges of the cycle, or the key of an anomaly that is not a cycle. */
function evidenceOf({ key, cycle = [] }: Result['anomalies'][number]): Pick<Anomaly, 'keys' | 'values'> {
  const distinct = (all: readonly (Json | undefined)[]): readonly Json[] | undefined => {
    const known = [...new Set(all.filter((item) => item !== undefined && item !== null))];
    return known.length === 0 ? undefined : known;
  };
  return defined({
    keys: distinct([key, ...cycle.map((step) => step.key)]),
    values: distinct(cycle.flatMap(({ value, next }) => [value, next])),
  });
}

/** The corresponding level with session order instead of real-time order. */
function withoutTime(level: string): string {
  if (level === 'strict-serializable') return 'strong-session-serializable';
  return level.replace(/^strong-(?!session-)/, 'strong-session-');
}

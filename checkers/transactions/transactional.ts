/**
 * The adapter of elle-ts: which isolation levels do these transactions rule out, and is the one that was promised among
 * them?
 *
 * A history without times (`facts.timeless`: Plume, AWDIT, dbcop) cannot speak of real time, so nothing
 * is claimed of it: where elle-ts has `strict-serializable` left, there it is `strong-session-serializable`.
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
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { judgeLists, judgeRegisters, type LevelResult } from './isolation-levels.ts';
import { serialLevels, serialOrder } from './serial-order.ts';
import { appendsOf, registersOf, type TransactionWorkload } from './transactions.ts';

export interface TransactionalOptions {
  /** What the transactions act on. Default `list-append`, of which more can be concluded. */
  readonly workload?: TransactionWorkload;
  /** The level that must hold, by any of its names in elle-ts; by default the strongest that the history can speak of. */
  readonly consistency?: string;
  /** Of `rw-register`: what may be taken for granted of single keys, and what they hold at first. Default nothing, and null. */
  readonly registers?: Omit<RegisterOptions, keyof CheckOptions>;
  /** Puts the order that proves the level into the details, where one was searched for. */
  readonly certificate?: boolean;
}

const name = 'transactional';

/**
 * Judges operations whose action is `txn`: the input is a list of `[f, key, value]`, with `append` and `r` for lists, `w` and
 * `r` for registers, and the output the same with what was read. The verdict's details name all `anomalyTypes`, the weakest
 * levels that are ruled out (`not`), and the strongest that are left (`strongest`). Indices of anomalies and the numbers in
 * their sentences (`T3`) are those of the operations.
 */
export const transactional = ({
  workload = 'list-append',
  consistency,
  registers = {},
  certificate = false,
}: TransactionalOptions = {}): Checker => ({
  name,
  check(history) {
    if (history.operations.length === 0) return valid(name, 'no transactions, so nothing to put in order');
    const timeless = history.header.facts?.timeless === true;
    const level = friendly(consistency ?? (timeless ? 'strong-session-serializable' : 'strict-serializable'));
    if (!isModel(level)) {
      const near = suggestModel(level);
      return unknown(name, `no consistency model \`${level}\`${near === undefined ? '' : `; did you mean ${near}?`}`);
    }
    const result = judged(history, workload, level, registers);
    if (typeof result === 'string') return unknown(name, result);
    const searched =
      workload === 'rw-register' && result.verdict === 'unknown' && searchedFor(history, level, registers);
    if (searched) return searched;
    return told(history, certificate ? result : { ...result, order: undefined }, level, timeless);
  },
});

/** Where values were written twice nobody knows who wrote what was read, and still there may be an order, or none. */
function searchedFor(history: History, level: string, { initialValue }: RegisterOptions): Verdict | undefined {
  const serial = serialLevels.find((one) => one === level);
  if (serial === undefined || initialValue !== undefined || history.operations.length > 500) return undefined;
  if (!history.operations.some(({ completion }) => completion.type === 'ok')) return undefined;
  const verdict = serialOrder({ level: serial }).check(history);
  return verdict.valid === 'unknown' ? undefined : { ...verdict, summary: `${level}: ${verdict.summary}` };
}

function judged(
  { operations }: History,
  workload: TransactionWorkload,
  level: string,
  options: RegisterOptions,
): LevelResult | string {
  if (workload === 'rw-register') {
    const transactions = registersOf(operations);
    if (typeof transactions === 'string') return transactions;
    return judgeRegisters(transactions, level, options);
  }
  const transactions = appendsOf(operations);
  return typeof transactions === 'string' ? transactions : judgeLists(transactions, level);
}

function told(history: History, result: LevelResult, level: string, timeless: boolean): Verdict {
  const { committed, transactions, microOperations } = result.counts;
  const counted = `${committed} of ${transactions} transactions committed, ${microOperations} micro-operations`;
  const { not, anomalyTypes, order } = result;
  if (result.verdict === 'unknown') {
    const open = committed === 0 ? '' : `nothing was found against ${level}, and nothing proves it: `;
    return unknown(name, `${counted}: ${open}${result.reason}`);
  }
  const strongest = [...new Set(result.strongest.map((model) => (timeless ? withoutTime(model) : model)))];
  const certificate = order === undefined ? {} : { certificate: { orders: [{ operations: order }] } };
  const details = { consistency: level, anomalyTypes, not, alsoNot: result.alsoNot, strongest, ...certificate };
  const found = inWords(anomalyTypes);
  if (result.verdict === 'valid') {
    if (timeless && withoutTime(level) !== level) {
      return unknown(
        name,
        `${counted}: nothing is wrong, but ${level} speaks of real time, and there is none`,
        details,
      );
    }
    const also = anomalyTypes.length === 0 ? '' : `, though not ${not.join(' nor ')} (${found})`;
    return valid(name, `${counted}: ${level}${also}`, details);
  }
  const breaks = forbidden([level]);
  const anomalies = result.anomalies
    .filter(({ type }) => breaks.has(type))
    .map((anomaly) => anomalyOf(history, anomaly));
  const left = strongest.length === 0 ? 'no weaker level holds' : `not ruled out: ${strongest.join(', ')}`;
  const summary = `${counted}: not ${not.join(' nor ')} (${found}); ${left}. ${anomalies[0]?.because}`;
  return invalid(name, anomalies, summary, details);
}

/** That no order exists is said once, and not for each level. */
function inWords(types: readonly string[]): string {
  const named = types.filter((type) => !type.endsWith('-cycle-exists'));
  return [...named, ...(named.length < types.length ? ['no order'] : [])].join(', ');
}

function anomalyOf(
  { operations }: History,
  { type, transactions, cycle, message }: Result['anomalies'][number],
): Anomaly {
  const times = transactions.map((index): Nanos => operations[index]?.returnedAt ?? Number.NEGATIVE_INFINITY);
  const at = Math.max(...times);
  return {
    name: type,
    because: cycle === undefined ? message : `Dependency cycle of ${cycle.length} transactions. ${message}`,
    operations: transactions,
    ...(Number.isFinite(at) ? { at } : {}),
    ...(cycle === undefined
      ? {}
      : { cycle: cycle.map(({ from, to, type: edge, because }) => ({ from, to, type: edge, because })) }),
  };
}

/** The same level as far as sessions go. */
function withoutTime(level: string): string {
  if (level === 'strict-serializable') return 'strong-session-serializable';
  return level.replace(/^strong-(?!session-)/, 'strong-session-');
}

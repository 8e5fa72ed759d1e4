/** Times in which clients asked and nobody was served, though no fault explains it. */
import type { History, Nanos, Operation } from '../model/types.ts';

export interface Outage {
  readonly operations: readonly Operation[];
  readonly from: Nanos;
  readonly until: Nanos;
  /** Nothing succeeded after all was healed either. */
  readonly forGood: boolean;
  /** It had served until then. */
  readonly stopped: boolean;
}

/** A target that has served nobody for so long before the first fault is not just starting. */
const longCalm: Nanos = 5_000_000_000;
/** In the simulator no machine is busy: where nothing succeeds in the whole run, this much calm is enough to blame the target. */
const shortCalm: Nanos = 1_000_000_000;
/** Fewer may have been under way when something hit them. */
const few = 5;

/** A compare-and-set whose expectation was wrong was answered, and that is what a `precondition` says. */
export const isServed = ({ completion }: Operation): boolean =>
  completion.type === 'ok' || (completion.type === 'fail' && completion.error === 'precondition');

const isFinal = ({ phase }: Operation): boolean => phase === 'final';

/** Before the first fault nobody was served, or from some moment on nobody any more, and that is no matter of patience. */
export function outageInCalm(history: History, load: readonly Operation[]): Outage | undefined {
  const until = Math.min(firstFaultOf(history), endOfLoad(history));
  const early = load.filter(({ calledAt }) => calledAt < until);
  const stopped = early.some(isServed);
  const { last, slowest } = successesOf(history.operations);
  if (stopped && until - last < patienceOf(slowest)) return undefined;
  const operations = stopped ? early.filter(({ calledAt }) => calledAt >= last) : early;
  const [first] = operations;
  if (first === undefined || (stopped && operations.length < few)) return undefined;
  const forGood = history.operations.some(isFinal) && (stopped || last < 0);
  const isHopeless = last < 0 && history.header.world === 'sim' && operations.length >= few;
  if (!forGood && until - first.calledAt < (isHopeless ? shortCalm : longCalm)) return undefined;
  return { operations, from: first.calledAt, until, forGood, stopped };
}

/** The operations that nobody served after all faults were healed, where those are all that there were for a good while. */
export function unservedAtTheEnd(history: History): readonly Operation[] {
  const final = history.operations.filter(isFinal);
  if (final.length > 0) return final.some(isServed) ? [] : final;
  const { last, slowest } = successesOf(history.operations);
  const healed = history.faults.map(({ skipped, until = history.endedAt }) => (skipped === undefined ? until : 0));
  const since = Math.max(last, ...healed);
  if (endOfLoad(history) - since < 2 * patienceOf(slowest)) return [];
  const operations = history.operations.filter(({ calledAt }) => calledAt >= since);
  return operations.length < few ? [] : operations;
}

const firstFaultOf = ({ faults }: History): Nanos =>
  Math.min(...faults.map(({ skipped, from }) => (skipped === undefined ? from : Number.POSITIVE_INFINITY)));

const endOfLoad = ({ header, endedAt }: History): Nanos => Math.min(header.load?.duration ?? endedAt, endedAt);

/** When the last success was heard, and how long the slowest had taken. */
function successesOf(operations: readonly Operation[]): { readonly last: Nanos; readonly slowest: Nanos } {
  let last = -1;
  let slowest = 0;
  for (const operation of operations) {
    const { calledAt, returnedAt } = operation;
    if (returnedAt === undefined || !isServed(operation)) continue;
    last = Math.max(last, returnedAt);
    slowest = Math.max(slowest, returnedAt - calledAt);
  }
  return { last, slowest };
}

/** A shorter silence may be one slow answer. */
const patienceOf = (slowest: Nanos): Nanos => Math.max(1_000_000_000, 4 * slowest);

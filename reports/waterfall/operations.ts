/** Chooses the operations of a waterfall: those that an anomaly cites, and those without which they cannot be understood. */
import { isOk } from '../../harness/core/measure/outcomes.ts';
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { isRecord } from './results.ts';

/** A longer proof tells its own story. */
const shortProof = 6;
/** More operations than this on one key are load, and not a sequence of steps. */
const fewOperations = 8;

/** The reads of the contracts that list what became of an action. */
const listingOf: Readonly<Record<string, string>> = { publish: 'effects', emit: 'sample' };

const losses = ['lost-event', 'lost-events'];

export interface Chosen {
  /** In order of invocation. */
  readonly operations: readonly Operation[];
  /** Those in which the violation showed. Empty if it is about a total, or about the nodes. */
  readonly wrong: readonly Operation[];
  /** Those whose values matter, so that they cannot be summed up with others. */
  readonly single: readonly Operation[];
}

export function chooseOperations({ operations: all, endedAt }: History, anomaly: Anomaly): Chosen {
  const indices = new Set(anomaly.operations);
  const proof = all.filter(({ index }) => indices.has(index));
  const cited = losses.includes(anomaly.name) ? withoutWaiting(proof) : proof;
  if (anomaly.name === 'low-hit-rate') return sinceLastUse(cited, all);
  const listing = listingAfter(cited, all);
  if (listing !== undefined) return { operations: [...cited, listing], wrong: [listing], single: cited.slice(0, 1) };
  if (cited.length > shortProof) {
    const isAboutTotal = anomaly.at === endedAt;
    return { operations: cited, wrong: isAboutTotal ? [] : wrongAmong(cited, anomaly), single: [] };
  }
  // A write that was refused has changed nothing, and so explains nothing.
  const others = all.filter((one) => one.completion.type !== 'fail' || !(isWrite(one) || one.action === 'cas'));
  const chosen = new Set([
    ...cited,
    ...cited.flatMap((one) => explaining(one, cited, others)),
    ...between(cited, others),
  ]);
  const operations = all.filter((one) => chosen.has(one));
  // A call has no values.
  const single = operations.filter(({ action }) => action !== 'call');
  return { operations, wrong: wrongAmong(cited, anomaly), single };
}

/** A miss is explained by the previous use of its key, and by the reads that have pushed it out since. */
function sinceLastUse(cited: readonly Operation[], all: readonly Operation[]): Chosen {
  const misses = [...new Map(cited.map((one) => [one.key, one])).values()];
  const uses = misses.map((miss) => all.findLast(({ key, index }) => key === miss.key && index < miss.index) ?? miss);
  const [first, last] = [Math.min(...uses.map(({ index }) => index)), cited.at(-1)?.index ?? 0];
  return { operations: all.filter(({ index }) => first <= index && index <= last), wrong: misses, single: [] };
}

const isListing = ({ action }: Operation): boolean => action === 'effects' || action === 'results';

const isEmptyEvent = ({ input }: Operation): boolean => isRecord(input) && input.amount === 0;

/** Earlier listings, and empty events that advance the time, prove only that the test has waited long enough. */
function withoutWaiting(proof: readonly Operation[]): readonly Operation[] {
  const last = proof.findLast(isListing);
  return proof.filter((one) => (isListing(one) ? one === last : !isEmptyEvent(one)));
}

/** Acknowledgements alone show nothing wrong. */
function listingAfter(cited: readonly Operation[], all: readonly Operation[]): Operation | undefined {
  const [first] = cited;
  if (first === undefined || cited.some(({ action }) => action !== first.action)) return undefined;
  const listings = all.filter((one) => one.action === listingOf[first.action] && one.index > first.index && isOk(one));
  return listings.findLast(({ node }) => node === first.node) ?? listings.at(-1);
}

const isWrite = ({ action }: Operation): boolean => action === 'write' || action === 'delete';
const isRead = (one: Operation): boolean => one.action.startsWith('read') && isOk(one);

/** For a read: where its value came from, and what contradicts it. For a write that timed out: the read that saw it. */
function explaining(
  operation: Operation,
  cited: readonly Operation[],
  all: readonly Operation[],
): (Operation | undefined)[] {
  const { key, index, input, completion } = operation;
  if (key === undefined) return [];
  const end = cited.at(-1)?.index ?? index;
  const onKey = all.filter((one) => one.key === key && one.index < end);
  if (isWrite(operation) && !isOk(operation))
    return [onKey.find((one) => one.index > index && isRead(one) && one.completion.output === input)];
  if (!isRead(operation)) return [];
  const earlier = onKey.filter((one) => one.index < index);
  const source = earlier.findLast((one) => isWrite(one) && one.input === completion.output);
  const dissent = earlier.findLast((one) => isRead(one) && one.completion.output !== completion.output);
  // Once an acknowledged write is cited, another read adds something only if nodes disagree at the same time.
  if (cited.some((one) => isWrite(one) && isOk(one)))
    return (dissent?.returnedAt ?? 0) > operation.calledAt ? [source, dissent] : [source];
  return [source, earlier.findLast((one) => isWrite(one) && isOk(one)), dissent];
}

/** What else changed the keys of the proof, such as the release between two grants. */
function between(cited: readonly Operation[], all: readonly Operation[]): readonly Operation[] {
  const keys = new Set(cited.map(({ key }) => key));
  const end = Math.max(...cited.map(({ calledAt, returnedAt = calledAt }) => returnedAt));
  const untilEnd = all.filter(
    ({ key, input, calledAt }) => key !== undefined && input !== null && keys.has(key) && calledAt < end,
  );
  const during = untilEnd.filter(({ index }) => index >= (cited[0]?.index ?? 0));
  if (untilEnd.length <= fewOperations) return untilEnd;
  return during.length <= fewOperations ? during : [];
}

/**
 * An anomaly does not say in which of its operations it showed. The first of these that exists is taken: what blocked the
 * linearization, the last listing, a final read, what began or was open at the anomaly's time, and the end of a short proof.
 */
function wrongAmong(cited: readonly Operation[], { at, counterexample }: Anomaly): readonly Operation[] {
  if (counterexample !== undefined)
    return cited.filter(({ index }) => counterexample.blocked.some(({ operation }) => operation === index));
  const listing = cited.findLast(isListing);
  if (listing !== undefined) return [listing];
  const last = cited.at(-1);
  const isFinalRead = last?.input === null && cited.slice(0, -1).every(({ action }) => action !== last.action);
  if (isFinalRead) return [last];
  const open = cited.filter(
    ({ calledAt, returnedAt = Infinity }) => at !== undefined && calledAt <= at && at <= returnedAt,
  );
  // In the simulator, an operation starts in the very moment in which the one before it ends.
  const starting = open.filter(({ calledAt }) => calledAt === at);
  if (starting.length > 0) return starting.every(isOk) ? starting : starting.filter((one) => !isOk(one));
  if (open.length > 0) return open;
  if (cited.length <= shortProof) return cited.slice(-1);
  return cited.some(isOk) ? [] : cited;
}

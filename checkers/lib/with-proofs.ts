/** Completes the citations of a checker, by running it again on histories in which the other outcomes are unknown. */
import type { History, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker } from '../../harness/core/model/verdict.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { list } from '../models/model-adapter.ts';
import { createEffort, type Effort, hasOutcome, indicesOf, knowingOnly, proofOf, sourcesOf } from './proof.ts';

interface ProofOptions {
  /** The anomalies to complete. Default: all. */
  readonly names?: readonly string[];
  /** Default: the checker's own `check`. A search needs a smaller budget, because unknown outcomes make it harder. */
  readonly recheck?: Checker['check'];
}

/** A longer proof, such as all terms of a sum, would hide the operations that the checker has cited. */
const maxAdded = 20;
/** In operations: what a check costs however short the history is. */
const costOfCheck = 200;
/** With fewer checks left, a proof cannot be both found and shortened. */
const minChecks = 3;

export const withProofs = (checker: Checker, { names, recheck = checker.check }: ProofOptions = {}): Checker => ({
  ...checker,
  check(history) {
    const verdict = checker.check(history);
    const wanted = verdict.anomalies.filter(
      ({ name, operations }) => operations.length > 0 && (names?.includes(name) ?? true),
    );
    if (wanted.length === 0) return verdict;
    const effort = createEffort();
    // Reports show the first anomaly of each name, so these get the effort first.
    const ordered = new Set([...groupsOf(wanted, ({ name }) => name).map(([first]) => first), ...wanted]);
    const proven = new Map([...ordered].map((anomaly) => [anomaly, completed(anomaly, history, recheck, effort)]));
    return { ...verdict, anomalies: verdict.anomalies.map((anomaly) => proven.get(anomaly) ?? anomaly) };
  },
});

function completed(anomaly: Anomaly, history: History, check: Checker['check'], effort: Effort): Anomaly {
  // A search for a linearization has found its own proof.
  if (anomaly.counterexample !== undefined) return anomaly;
  const cost = costOfCheck + history.operations.length + history.events.length;
  if (effort.left < minChecks * cost) return anomaly;
  const own = new Set(anomaly.operations);
  const isSame = ({ name, operations }: Anomaly): boolean =>
    name === anomaly.name && operations.some((index) => own.has(index));
  function remains(cited: readonly Operation[]): boolean {
    effort.left -= cost;
    return check({ ...history, operations: knowingOnly(history.operations, indicesOf(cited)) }).anomalies.some(isSame);
  }
  const shown = history.operations.filter(({ index }) => own.has(index));
  if (shown.length > maxAdded || remains(shown)) return anomaly;
  const added = proofOf({ shown, ...candidatesFor(shown, history), effort, remains }).slice(shown.length);
  if (added.length > maxAdded) return anomaly;
  // Reports take the first or the last operation for the one that shows the anomaly.
  return { ...anomaly, operations: anomaly.operations.toSpliced(1, 0, ...indicesOf(added)) };
}

/** Operations on the same keys come first, and among those the nearest. */
function candidatesFor(
  shown: readonly Operation[],
  { operations }: History,
): { likely: Operation[]; others: Operation[] } {
  const keys = new Set(shown.flatMap(keysOf));
  const distanceOf = (other: Operation): number =>
    Math.min(...shown.map(({ index }) => Math.abs(index - other.index))) +
    (keysOf(other).some((key) => keys.has(key)) ? 0 : operations.length);
  const known = operations.filter(hasOutcome);
  const nearest = known.map((one) => ({ one, distance: distanceOf(one) })).sort((a, b) => a.distance - b.distance);
  const sources = shown.flatMap((read) =>
    sourcesOf(
      read,
      operations.filter(({ key, index }) => key === read.key && index < read.index),
    ),
  );
  const lastByNode = new Map(known.map((one) => [one.node, one]));
  return { likely: sources.filter(hasOutcome), others: [...lastByNode.values(), ...nearest.map(({ one }) => one)] };
}

const keysOf = ({ action, key, input }: Operation): unknown[] =>
  action === 'txn' ? list(input).map((step) => list(step)[1]) : [key];

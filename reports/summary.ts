import type { Fault, History, Nanos, Operation } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { idOf } from './gist.ts';

export interface Summary {
  /** Operation indices, ordered by invocation time. */
  readonly operations: readonly number[];
  /** The operations that prove the anomaly. */
  readonly evidence: readonly number[];
  /** The number of further evidence operations that did not fit. */
  readonly leftOut: number;
  /** Ids of faults. */
  readonly faults: readonly number[];
  readonly from: Nanos;
  readonly to: Nanos;
  readonly totals: { readonly operations: number; readonly faults: number };
}

/** The anomaly that the flaw was expected to show, or else the first one. */
export const mainAnomaly = (anomalies: readonly Anomaly[], expected: readonly string[]): Anomaly | undefined => {
  const matches = anomalies.filter(({ name }) => expected.includes(name));
  // Each read of a lost write is also stale, and the loss is what matters.
  const hasStaleRead = anomalies.some(({ name }) => name === 'stale-read');
  const loss = hasStaleRead ? anomalies.find(({ name }) => name === 'lost-write') : undefined;
  const main = matches.find((anomaly) => anomaly.counterexample !== undefined) ?? matches[0] ?? loss ?? anomalies[0];
  // Only one anomaly of a name has the steps that led to it, and they are told beside its evidence.
  return anomalies.find(({ name, id, reproduction }) => name === main?.name && id === main.id && reproduction) ?? main;
};

/** The timeline is hard to read with more operations. */
const maxOperations = 8;
/** A history this short was shrunk, so every operation matters and is shown. */
const shortHistory = 3;

/** @param like the other variant's excerpt. A run without an anomaly shows the same operations, for comparison. */
export function summarize(history: History, anomaly: Anomaly | undefined, like?: Summary): Summary {
  const { operations } = history;
  const known = (indices: readonly number[]): number[] => indices.filter((index) => operations[index] !== undefined);
  const blocked = known(anomaly?.counterexample?.blocked.map(({ operation }) => operation) ?? []);
  const proof = [...new Set([...blocked, ...known(anomaly?.operations ?? [])])];
  const chosen = new Set(withLast(proof, maxOperations - 2));
  const evidence = [...chosen];
  const steps = anomaly?.counterexample?.stations ?? [];
  const others = steps.length > 0 ? [] : counterparts(operations, evidence);
  const requests = operations.filter(({ key }) => key !== undefined);
  // The few requests of a shrunk run include the one that overwrote the lost effect.
  const rivals = anomaly?.name === 'lost-effect' && requests.length <= maxOperations - 2 ? requests : [];
  const wanted = [
    ...rivals.map(({ index }) => index),
    ...(evidence.length > 0 && operations.length <= shortHistory ? operations.keys() : others),
    ...(anomaly === undefined ? known(like?.operations ?? []) : []),
    ...known(steps.slice(-3).map(({ operation }) => operation)),
    ...(evidence.length + others.length < (steps.length > 0 ? 3 : 2) ? neighbours(history, evidence, anomaly) : []),
  ];
  for (const index of wanted) if (chosen.size < maxOperations) chosen.add(index);

  const picked = [...chosen].map((index) => operations[index] as Operation).sort((a, b) => a.calledAt - b.calledAt);
  const moments = picked.flatMap(({ calledAt, returnedAt }) => [calledAt, returnedAt ?? history.endedAt]);
  if (anomaly?.at !== undefined) moments.push(anomaly.at);
  if (operations.length <= shortHistory && history.faults.length === 0) {
    // Without a fault, the most recent node event is the likeliest cause.
    const cause = history.events.findLast(({ kind, at }) => kind === 'note' && at < Math.min(...moments));
    if (cause !== undefined) moments.push(cause.at);
  }
  // Without operations, the evidence is in node events, which can be anywhere in the run.
  const from = picked.length === 0 ? 0 : Math.min(...moments);
  const to = picked.length === 0 ? history.endedAt : Math.max(...moments);
  return {
    operations: picked.map(({ index }) => index),
    evidence: evidence.sort((a, b) => a - b),
    leftOut: proof.length - evidence.length,
    faults: faultsOf(history, from, to).map(({ id }) => id),
    from,
    to,
    totals: { operations: operations.length, faults: history.faults.length },
  };
}

/** Shortens a proof, but keeps its last operation, which is usually the read that shows the anomaly. */
export const withLast = (proof: readonly number[], limit: number): readonly number[] =>
  proof.length <= limit ? proof : [...proof.slice(0, limit - 1), ...proof.slice(-1)];

/** True for a successful write whose output is empty or only names the node (`by`). */
export const isAcknowledgement = ({ input, completion }: Operation): boolean =>
  input !== null &&
  completion.type === 'ok' &&
  (completion.output === null || Object.keys(completion.output).join() === 'by');

/** Reads or writes alone show no violation. Pairs reads with the last writes to their key, and writes with the final read. */
function counterparts(operations: readonly Operation[], evidence: readonly number[]): number[] {
  const proof = evidence.map((index) => operations[index] as Operation);
  const [first] = proof;
  if (first?.key === undefined) return [];
  if (proof.every(isAcknowledgement)) {
    const key = JSON.stringify(first.key);
    const read = operations.findLast(
      ({ phase, completion }) => phase === 'final' && JSON.stringify(completion).includes(key),
    );
    return read === undefined ? [] : [read.index];
  }
  if (proof.some(({ input }) => input !== null)) return [];
  return operations
    .filter((write) => write.key === first.key && write.calledAt < first.calledAt && isAcknowledgement(write))
    .slice(-2)
    .map(({ index }) => index);
}

/**
 * The operations nearest in time to the evidence, on the same keys. Without evidence, uses the anomaly's keys and time. Returns
 * none if the anomaly is only about node events, which unrelated operations would obscure.
 */
function neighbours(
  { operations, events }: History,
  evidence: readonly number[],
  anomaly: Anomaly | undefined,
): number[] {
  const proof = evidence.map((index) => operations[index] as Operation);
  const at = proof[0]?.calledAt ?? anomaly?.at;
  if (at === undefined) return [];
  const listed = new Set(anomaly?.keys?.map(idOf));
  const named = operations.flatMap(({ key }) => (key !== undefined && listed.has(key) ? key : []));
  const keys = new Set<string | undefined>(proof.length > 0 ? proof.map(({ key }) => key) : named);
  if (keys.size === 0 && proof.length === 0 && events.some(({ kind }) => kind === 'note')) return [];
  const distance = ({ calledAt, returnedAt }: Operation): number =>
    calledAt <= at && (returnedAt ?? Number.POSITIVE_INFINITY) >= at
      ? 0
      : Math.min(Math.abs(calledAt - at), Math.abs((returnedAt ?? calledAt) - at));
  // An operation invoked later cannot be a cause.
  const end = proof[0]?.returnedAt ?? Number.POSITIVE_INFINITY;
  const nearest = (isRelated: (operation: Operation) => boolean, count: number): number[] =>
    operations
      .filter((operation) => operation.calledAt <= end && isRelated(operation))
      .sort((a, b) => distance(a) - distance(b) || a.index - b.index)
      .slice(0, count)
      .map(({ index }) => index);
  const [read] = proof;
  const hasKey = ({ key }: Operation): boolean => key !== undefined;
  if (read?.input === null && !hasKey(read) && operations.some(hasKey)) {
    // A read of the whole state is surrounded by other such reads. One of them, for comparison, is enough.
    const earlier = operations.filter(
      ({ index, action, phase, completion }) =>
        index < read.index && action === read.action && phase === read.phase && completion.type === 'ok',
    );
    if (read.phase === 'final') return earlier.slice(0, 1).map(({ index }) => index);
    return [...earlier.slice(-1).map(({ index }) => index), ...nearest(hasKey, 3)];
  }
  return nearest(({ key }) => keys.size === 0 || keys.has(key), proof.length > 0 ? 3 + proof.length : 6);
}

/** The faults active during the interval, or else the last one before it. */
function faultsOf(history: History, from: Nanos, to: Nanos): readonly Fault[] {
  const injected = history.faults.filter(({ skipped }) => skipped === undefined);
  const during = injected.filter((fault) => fault.from <= to && (fault.until ?? history.endedAt) >= from);
  return during.length > 0 ? during : injected.filter((fault) => fault.from <= to).slice(-1);
}

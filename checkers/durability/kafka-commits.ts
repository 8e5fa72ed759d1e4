/**
 * Checks the committed offsets of Kafka-style logs, which each `assign` reads.
 *
 * Maelstrom's doc/workloads.md has servers maintain a committed offset for each key, which commits advance. It promises no
 * recency, so nodes are not compared with each other. It also lets an assign start at or below the offset of any commit, so
 * by default a server may follow a client that commits a lower offset, as Kafka does.
 */
import { compareWhole, plus, type Whole } from '../../harness/core/history/exact-json.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { append, prefixLength } from '../models/collections.ts';
import { anomaly } from './kafka-anomalies.ts';
import type { Poll } from './kafka-logs.ts';

/** An assign must not start a client beyond the offsets that had been committed by then. */
export function checkInventedCommits(operations: readonly Operation[]): Anomaly[] {
  const commits = operations.filter(({ action }) => action === 'commit');
  // A commit with an unknown outcome does not record its offsets, so it can explain any later start.
  const indefinite = commits.filter(({ completion }) => completion.type === 'info');
  return operations.flatMap((operation) => {
    const { action, completion, returnedAt = 0 } = operation;
    if (action !== 'assign' || completion.type !== 'ok') return [];
    return Object.entries(completion.output as Readonly<Record<string, Whole>>).flatMap(([key, start]): Anomaly[] => {
      if (start === 0 || indefinite.some(({ calledAt }) => calledAt <= returnedAt)) return [];
      const covered = commits.some(
        (commit) =>
          commit.calledAt <= returnedAt &&
          commit.completion.type === 'ok' &&
          compareWhole((commit.completion.output as Readonly<Record<string, Whole>>)[key] ?? -1, plus(start, -1)) >= 0,
      );
      if (covered) return [];
      const because = `Invented commit: operation ${operation.index} was assigned log ${key} from offset ${start}, but no client had committed that far.`;
      return [anomaly('invented-commit', because, { key, operations: [operation] })];
    });
  });
}

/** The offset of one log in a commit or an assign. */
interface LogOffset {
  readonly key: string;
  readonly offset: Whole;
  readonly operation: Operation;
}

interface Decrease {
  readonly before: LogOffset;
  readonly after: LogOffset;
}

/**
 * A node must not return a lower committed offset than it returned before.
 *
 * @param monotonic whether that also holds after a client has committed a lower offset
 * @returns the anomalies, and a remark for the verdict about the decreases that were allowed
 */
export function checkCommitOrder(
  history: History,
  polls: readonly Poll[],
  monotonic: boolean,
): { readonly anomalies: readonly Anomaly[]; readonly remark: string } {
  // Other targets have their own rules for where an assign starts.
  if (history.header.world !== 'process' && !monotonic) return { anomalies: [], remark: '' };
  const commits = commitsByLog(history.operations, polls);
  const anomalies: Anomaly[] = [];
  const rewound = new Set<string>();
  for (const reads of readsByNodeAndLog(history)) {
    const decreases = decreasesIn(reads);
    const wrong = decreases.find((decrease) => monotonic || !isRequested(decrease, commits));
    if (wrong !== undefined) anomalies.push(nonmonotonicCommit(wrong, isRequested(wrong, commits)));
    else for (const { after } of decreases) rewound.add(after.key);
  }
  const remark = `; clients moved the committed offset of ${rewound.size} of the logs back, which --lower-commits ignore forbids`;
  return { anomalies, remark: rewound.size === 0 ? '' : remark };
}

function offsetsOf(operation: Operation): LogOffset[] {
  const { completion } = operation;
  if (completion.type !== 'ok') return [];
  const offsets = Object.entries(completion.output as Readonly<Record<string, Whole>>);
  return offsets.map(([key, offset]) => ({ key, offset, operation }));
}

/** Only a successful commit records its offsets. Any other may have committed the last ones that its client polled. */
function commitsByLog(operations: readonly Operation[], polls: readonly Poll[]): ReadonlyMap<string, LogOffset[]> {
  const pollsByClient = new Map<number, Poll[]>();
  for (const poll of polls) append(pollsByClient, poll.operation.process, poll);
  const lastPolled = (operation: Operation): LogOffset[] => {
    const last = new Map<string, LogOffset>();
    for (const { key, offsets, operation: poll } of pollsByClient.get(operation.process) ?? []) {
      const offset = offsets.at(-1);
      if (offset !== undefined && poll.index < operation.index) last.set(key, { key, offset, operation });
    }
    return [...last.values()];
  };
  const commits = new Map<string, LogOffset[]>();
  for (const operation of operations.filter(({ action }) => action === 'commit')) {
    const offsets = operation.completion.type === 'ok' ? offsetsOf(operation) : lastPolled(operation);
    for (const commit of offsets) append(commits, commit.key, commit);
  }
  return commits;
}

/** Groups the reads that must agree, in the order in which they returned. A restarted node may need time to catch up. */
function readsByNodeAndLog({ operations, events }: History): Iterable<readonly LogOffset[]> {
  const starts = events.filter(({ kind }) => kind === 'started');
  const assigns = operations.filter(({ action, completion }) => action === 'assign' && completion.type === 'ok');
  const groups = new Map<string, LogOffset[]>();
  for (const assign of assigns.sort((a, b) => endOf(a) - endOf(b))) {
    const restarts = prefixLength(starts, ({ at }) => at <= endOf(assign));
    for (const read of offsetsOf(assign)) append(groups, JSON.stringify([assign.node, read.key, restarts]), read);
  }
  return groups.values();
}

/** An operation that did not succeed may take effect at any later time. */
const endOf = ({ completion, returnedAt }: Operation): Nanos =>
  completion.type === 'ok' && returnedAt !== undefined ? returnedAt : Number.POSITIVE_INFINITY;

/** Compares each read with the highest one that had returned when it began. */
function decreasesIn(reads: readonly LogOffset[]): Decrease[] {
  const highestSoFar: LogOffset[] = [];
  return reads.flatMap((after) => {
    const highest = highestSoFar.at(-1);
    highestSoFar.push(highest !== undefined && compareWhole(highest.offset, after.offset) > 0 ? highest : after);
    const before =
      highestSoFar[prefixLength(reads, ({ operation }) => endOf(operation) < after.operation.calledAt) - 1];
    return before !== undefined && compareWhole(after.offset, before.offset) < 0 ? [{ before, after }] : [];
  });
}

/** Whether a commit of the lower offset, or of one below it, can have taken effect after a commit of the higher offset. */
function isRequested({ before, after }: Decrease, commitsOfLogs: ReadonlyMap<string, readonly LogOffset[]>): boolean {
  const commits = commitsOfLogs.get(after.key) ?? [];
  // Some programs return the offset that follows the committed one.
  const higher = commits.find(({ offset }) => compareWhole(plus(offset, 1), before.offset) >= 0);
  return commits.some(
    ({ offset, operation }) =>
      compareWhole(offset, after.offset) <= 0 &&
      endOf(operation) >= (higher?.operation.calledAt ?? 0) &&
      operation.calledAt <= endOf(after.operation),
  );
}

function nonmonotonicCommit({ before, after }: Decrease, requested: boolean): Anomaly {
  const { key, operation } = after;
  const facts = `${operation.node} returned the committed offset ${before.offset} for log ${key} (operation ${before.operation.index}), and later ${after.offset} (operation ${operation.index})`;
  const cause = requested
    ? '. A client had committed the lower offset. If that is meant to move it back, pass --lower-commits rewind'
    : ', although no client had moved it back';
  const because = `Nonmonotonic commit: ${facts}${cause}.`;
  return anomaly('nonmonotonic-commit', because, { key, operations: [before.operation, operation] });
}

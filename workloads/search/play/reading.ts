/** Reads at the replicas what may have changed since each was last read. */

import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind, isOk } from '#harness/core/measure/outcomes';
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { calledIn } from '../../lib/timeline.ts';
import { contentOf } from '../audit.ts';
import { catchUpTimeout, type Replicas } from '../generation.ts';
import { awaitEndOfBackoff, endBackoff } from './backoff.ts';
import { failRecovery, nodesThatMustServe, recoveryLimitOf } from './no-recovery.ts';
import { type PlayState, without } from './state.ts';

const retryPause = milliseconds(200);

/** Finds out, before the first fault, whether followers serve reads. */
export async function probeReaders(search: PlayState, { readers, readNewest }: Replicas): Promise<void> {
  const reads = await Promise.all(readers.map((node) => readNewest(node)));
  search.allServeReads = reads.every(isOk);
  search.allAnswerReads = !reads.some(isUnanswered);
}

/** Reads at all nodes that serve reads now, and resolves to those. */
export async function readServingNodes(
  search: PlayState,
  replicas: Replicas,
  except: readonly NodeId[],
): Promise<NodeId[]> {
  const start = search.now();
  const asked = without(replicas.readers, except);
  const timeout = search.allServeReads ? catchUpTimeout(search.generation.reactsWithin) : 0;
  const answers = await Promise.all(asked.map((node) => servesReads(search, replicas, node, timeout)));
  const serving = asked.filter((_, position) => answers[position]);
  search.allServeReads ||= serving.length === replicas.readers.length;
  const read = await readAt(search, replicas, serving);
  const late = search.allServeReads ? await readAfterBackoff(search, replicas, without(asked, read), start) : [];
  const served = [...read, ...late];
  // If no node serves, the rules on outages say so.
  if (served.length === 0) return served;
  return [...served, ...(await awaitStragglers(search, replicas, without(asked, served)))];
}

const isUnanswered = ({ completion }: Operation): boolean =>
  hasErrorKind(completion, 'timeout') || hasErrorKind(completion, 'unreachable');

/**
 * The others serve, so each of these nodes has `recoverWithin` to do what it did before the faults: to pass an audit, or as a follower
 * that serves no reads, at least to refuse one. Resolves to those that were audited.
 */
async function awaitStragglers(search: PlayState, replicas: Replicas, nodes: readonly NodeId[]): Promise<NodeId[]> {
  const { allServeReads, allAnswerReads, now, sleep, generation } = search;
  const limit = recoveryLimitOf(search);
  if (limit === 0 || !(allServeReads || allAnswerReads)) return [];
  const start = now();
  const audited: NodeId[] = [];
  for (let waiting = nodesThatMustServe(search, nodes); waiting.length > 0;) {
    const reads = await Promise.all(waiting.map((node) => replicas.readNewest(node)));
    const answering = waiting.filter((_, position) => !isUnanswered(reads[position] as Operation));
    const serving = waiting.filter((_, position) => isOk(reads[position] as Operation));
    if (allServeReads) audited.push(...(await readAt(search, replicas, serving)));
    waiting = nodesThatMustServe(search, without(waiting, allServeReads ? audited : answering));
    const waited = now() - start;
    if (waiting.length === 0) break;
    if (waited > limit) {
      failRecovery(search, { nodes: waiting, waited, down: describeStraggler(search, waiting[0] as NodeId, start) });
      break;
    }
    if (waited > limit / 10) await endBackoff(search, search.cluster.nodes, limit);
    await sleep(Math.max(generation.reactsWithin / 2, waited / 8));
  }
  return audited;
}

function describeStraggler({ soFar, now }: PlayState, node: NodeId, from: Nanos): string {
  const failed = calledIn(soFar().operations, { from, to: now() }).filter((one) => one.node === node && !isOk(one));
  const error = failed.length === 0 ? 'it lacked acknowledged data' : commonestError(failed);
  return `did not serve reads again within ${formatDuration(now() - from)}, although other nodes did (${error})`;
}

/** Gives the nodes a second audit if they may not have heard the others during the first, which began at `start`. */
async function readAfterBackoff(
  search: PlayState,
  replicas: Replicas,
  nodes: readonly NodeId[],
  start: Nanos,
): Promise<NodeId[]> {
  if (nodes.length === 0) return [];
  const mayHaveBackedOff = await awaitEndOfBackoff(search, start);
  if (!mayHaveBackedOff) return [];
  // An audit alone proves nothing if no key has changed since the last one.
  const answers = await Promise.all(nodes.map((node) => servesReads(search, replicas, node, 0)));
  return readAt(
    search,
    replicas,
    nodes.filter((_, position) => answers[position]),
  );
}

export async function servesReads(
  { within, sleep }: PlayState,
  replicas: Replicas,
  node: NodeId,
  timeout: Nanos,
): Promise<boolean> {
  if (replicas.readers.length === 0) return false;
  const answer = await within(timeout, async () => {
    const read = await replicas.readNewest(node);
    if (!isOk(read) && timeout > 0) await sleep(retryPause);
    return isOk(read);
  });
  return answer === true;
}

/**
 * Audits the nodes: reads what may have changed since their last audit. Resolves to the nodes that answered every read.
 *
 * @param since changes after this time are read even if an earlier audit has covered them
 */
export async function readAt(
  search: PlayState,
  replicas: Replicas,
  nodes: readonly NodeId[],
  since = search.now(),
): Promise<NodeId[]> {
  const { readUntil, tally } = search;
  if (nodes.length === 0 || replicas.readers.length === 0) return [];
  const start = search.now();
  const stopped = await replicas.audit(nodes, Math.min(since, ...nodes.map((node) => readUntil.get(node) ?? 0)));
  const read = without(nodes, stopped);
  for (const node of read) {
    readUntil.set(node, start);
    tally.count('auditsAt', node);
  }
  return read;
}

/** Whether the same request for a key has had different answers since then. */
export function haveAnswersDiffered({ soFar, now }: PlayState, from: Nanos): boolean {
  const answered = calledIn(soFar().operations, { from, to: now() }).filter(
    (one) => isOk(one) && one.key !== undefined,
  );
  const groups = groupsOf(answered, ({ action, key, input }) => JSON.stringify([action, key, input]));
  return groups.some((same) => new Set(same.map(contentOf)).size > 1);
}

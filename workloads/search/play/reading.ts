/** Reads at the replicas what may have changed since each was last read. */

import { isOk } from '#harness/core/measure/outcomes';
import { milliseconds } from '#harness/core/model/define';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { calledIn } from '../../lib/timeline.ts';
import { contentOf } from '../audit.ts';
import { catchUpTimeout, type Replicas } from '../generation.ts';
import { awaitEndOfBackoff } from './backoff.ts';
import { type PlayState, without } from './state.ts';

const retryPause = milliseconds(200);

/** Finds out, before the first fault, whether followers serve reads. */
export async function probeReaders(search: PlayState, { readers, readNewest }: Replicas): Promise<void> {
  const reads = await Promise.all(readers.map((node) => readNewest(node)));
  search.allServeReads = reads.every(isOk);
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
  if (!search.allServeReads) return read;
  const late = await readAfterBackoff(search, replicas, without(asked, read), start);
  search.tally.unanswered = without(asked, [...read, ...late]);
  return [...read, ...late];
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
    tally.count('audits', `of ${node}`);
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

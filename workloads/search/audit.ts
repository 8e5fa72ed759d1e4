/** An audit reads the same data at every replica. The load alone might not read a diverged replica for a long time. */

import { countWhile } from '#harness/core/util/sorted';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Invocation, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';

const batchSize = 16;
/** An audit also reads the keys of this many older operations. */
const olderOperations = 60;
/** The maximum number of reads of a key at each node. A single difference may be due to a write between two reads. */
const readsOfDifference = 3;

/** Lists the operations called at or after `since`, whatever their outcome, and a sample of the older ones. */
export function operationsToAudit({ soFar, random }: StepControls, since: Nanos): Operation[] {
  const { operations } = soFar();
  const first = countWhile(operations, ({ calledAt }) => calledAt < since);
  const sample = Array.from({ length: Math.min(first, olderOperations) }, () => operations[random.int(0, first - 1)]);
  return [...operations.slice(first), ...(sample as Operation[])];
}

/**
 * Lists one read for each key that `operationsToAudit` may have changed.
 *
 * @param readFor maps each action that writes to the action that reads its result
 */
export function readsToAudit(controls: StepControls, since: Nanos, readFor: Record<string, string>): Invocation[] {
  const reads = new Map<string, Invocation>();
  for (const { action, key } of operationsToAudit(controls, since)) {
    const read = readFor[action];
    if (read !== undefined && key !== undefined) reads.set(`${read} ${key}`, { action: read, key, input: null });
  }
  return [...reads.values()];
}

/** Sends each read to each node, and again if the answers differ. Resolves to the nodes that stopped answering. */
export async function compareReplicas(
  { send }: StepControls,
  nodes: readonly NodeId[],
  reads: readonly Invocation[],
): Promise<NodeId[]> {
  const stopped = new Set<NodeId>();
  async function compare(read: Invocation): Promise<void> {
    const unanswered = new Set(nodes);
    for (let attempt = 0; attempt < readsOfDifference; attempt++) {
      const asked = nodes.filter((node) => !stopped.has(node));
      const answers = (await Promise.all(asked.map((node) => send({ ...read, node })))).filter(isOk);
      for (const { node } of answers) unanswered.delete(node);
      if (answers.length === asked.length && new Set(answers.map(contentOf)).size <= 1) return;
    }
    for (const node of unanswered) stopped.add(node);
  }
  for (let first = 0; first < reads.length; first += batchSize) {
    await Promise.all(reads.slice(first, first + batchSize).map(compare));
  }
  return [...stopped];
}

export const contentOf = ({ completion }: Operation): string =>
  JSON.stringify([completion.output, completion.notes?.version]);

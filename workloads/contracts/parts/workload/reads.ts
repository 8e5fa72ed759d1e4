/**
 * Reads the replicas after a round, but only in a way that the workload's own load does. Another read might consume a queue, or be
 * checked more strictly than the workload means to.
 */

import { isOk } from '#harness/core/measure/outcomes';
import { onlyReads } from '#harness/core/model/effects';
import type { StepControls } from '#harness/core/model/steps';
import type { Workload } from '#harness/core/model/target';
import type { Invocation, NodeId, Operation } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { groupsOf } from '#harness/core/util/groups';
import { operationsToAudit } from '#workloads/search/audit';
import type { Replicas } from '#workloads/search/generation';

const attemptsPerRead = 3;

/** Whether it is a `read` without input, or a transaction of reads. */
export const isPlainRead = (workload: Workload, invocation: Invocation): boolean =>
  onlyReads(workload, invocation) &&
  (invocation.action === 'txn' || (invocation.action === 'read' && invocation.input === null));

export type Reading = Pick<Replicas, 'readers' | 'readNewest' | 'audit'>;

/** Tells the search how to read the replicas. It lists no readers unless a plain read has already succeeded. */
export function readingOf(controls: StepControls, workload: Workload): Reading {
  const { clientNodes, send, soFar } = controls;
  const first = soFar().operations.find((operation) => isPlainRead(workload, operation) && isOk(operation));
  const isWrite = (operation: Operation): boolean => isOk(operation) && !onlyReads(workload, operation);

  /** The reads that show what the operation has touched. Without `keys`, only the workload's own reads are repeated. */
  function readsAfter(operation: Operation): Invocation[] {
    const { action, key, input } = operation;
    if (isPlainRead(workload, operation) && action === 'read') return [{ action, input, ...defined({ key }) }];
    const keys = workload.keys?.of(operation);
    if (keys === undefined) return isPlainRead(workload, operation) ? [{ action, input, ...defined({ key }) }] : [];
    return keys.map((one) =>
      action === 'txn' ? { action, input: [['r', one, null]] } : { action: 'read', key: one, input: null },
    );
  }
  async function isServed(read: Invocation): Promise<boolean> {
    for (let attempt = 0; attempt < attemptsPerRead; attempt++) {
      const answer = await send(read);
      if (isOk(answer)) return true;
    }
    return false;
  }
  /** Whether the node answers all reads. They are sent one at a time, because each client may be a separate process. */
  async function servesAll(node: NodeId, reads: readonly Invocation[]): Promise<boolean> {
    for (const read of reads) {
      const wasServed = await isServed({ ...read, node });
      if (!wasServed) return false;
    }
    return true;
  }

  return {
    readers: first === undefined ? [] : clientNodes,
    readNewest(node) {
      const write = soFar().operations.findLast(isWrite);
      const [read] = [write, first].flatMap((operation) => (operation === undefined ? [] : readsAfter(operation)));
      return send({ ...(read as Invocation), node });
    },
    async audit(nodes, since) {
      // The first key has the oldest data, but too few operations to be in the sample.
      const firstWrite = soFar().operations.find(isWrite) ?? [];
      const all = operationsToAudit(controls, since).concat(firstWrite).flatMap(readsAfter);
      const reads = groupsOf(all, ({ key, input }) => JSON.stringify([key, input])).map(([read]) => read);
      const haveServed = await Promise.all(nodes.map((node) => servesAll(node, reads)));
      return nodes.filter((_, position) => !haveServed[position]);
    },
  };
}

/** After the faults, the group returns every acknowledged key, and commits a write. */
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Invocation, NodeId } from '#harness/core/model/types';
import { isOk, successesOf } from '../parts/history.ts';
import { hasWorked } from '../parts/restarts.ts';
import { unusedKey } from '../parts/rows/key-names.ts';
import { rereadMissing } from '../parts/rows/lost-writes.ts';
import { inBatches, unusedValue } from '../parts/rows/rows.ts';
import { onePerKey, readOf } from './scenarios/group.ts';

export async function recover(controls: RecoveryControls): Promise<void> {
  const { clientNodes, soFar, mustServe } = controls;
  const writes = successesOf(soFar(), 'write', 'append');
  if (writes.length === 0) return;
  // Followers may refuse, so each request starts at the node that served the last one.
  const lastServed = soFar().operations.findLast(isOk);
  let lastServing = lastServed === undefined ? 0 : Math.max(0, clientNodes.indexOf(lastServed.node));
  async function serve(invocationOf: () => Invocation): Promise<void> {
    const start = lastServing;
    const nodeOf = (attempt: number): NodeId => clientNodes[(start + attempt) % clientNodes.length] as NodeId;
    const { node } = await mustServe((attempt) => ({ ...invocationOf(), node: nodeOf(attempt) }));
    lastServing = clientNodes.indexOf(node);
  }
  const working = ['read', 'list'].filter((action) => hasWorked(soFar(), action));
  const reads = onePerKey(writes).map((write) => readOf(soFar(), write));
  await inBatches(
    reads.filter(({ action }) => working.includes(action)),
    (read) => serve(() => read),
  );
  for (const action of new Set(writes.map((write) => write.action))) {
    await serve(() => ({ action, key: unusedKey(controls), input: unusedValue(controls) }));
  }
  await rereadMissing(controls);
}

/** The clients of a generated history. */

import { isOk } from '../../harness/core/measure/outcomes.ts';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { Nanos, NodeId } from '../../harness/core/model/types.ts';
import { alongside } from './background.ts';
import { defaultClients, type Replicas } from './generation.ts';

/** The fast load that opens a run. Compactions and full buffers need many operations without a restart. */
export const burst = { shareOfRun: 0.2, speedUp: 5 };

const clientsPerNode = 4;

/** Enough clients for each of the nodes to have its own, so that a node that hangs holds up no other. */
export const clientsFor = (nodes: readonly NodeId[]): number => Math.max(defaultClients, clientsPerNode * nodes.length);

export const nodeOfClient = (nodes: readonly NodeId[], client: number): NodeId =>
  nodes[client % nodes.length] as NodeId;

/** The key of the last acknowledged `write`. */
export const newestKey = ({ soFar }: StepControls): string =>
  soFar().operations.findLast((one) => one.action === 'write' && isOk(one))?.key ?? '';

/** Limits the unanswered reads of `whileReading`, because on a busy host a fault takes much longer than planned. */
const maxOpenReads = 32;

/**
 * Runs `work`, and meanwhile starts a read at each reader every `interval`, without waiting for the answers. The
 * ordinary clients cannot do this, because they soon hang under the fault.
 */
export async function whileReading<Result>(
  controls: StepControls,
  replicas: Replicas,
  readers: readonly NodeId[],
  interval: Nanos,
  work: () => Promise<Result>,
): Promise<Result> {
  let open = 0;
  async function read(reader: NodeId): Promise<void> {
    open++;
    await replicas.readNewest(reader);
    open--;
  }
  async function startReads(): Promise<void> {
    if (open < maxOpenReads) for (const reader of readers) void read(reader);
  }
  await startReads();
  return alongside(controls, [{ pause: () => interval, perform: startReads }], work);
}

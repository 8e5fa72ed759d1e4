/** The one topic of a run: in which partition a key is, and what a broker knows of who leads. */
import type { NodeId } from '../../../harness/core/model/types.ts';
import { type Broker, protocol } from './connection.ts';

export const topic = 'log';
export const partitions = [0, 1] as const;

/** Keys are `k0`, `k1` … */
export const partitionOf = (key: string): number => Number(key.slice(1)) % partitions.length;

export const idOf = (node: NodeId): number => Number(node.slice(1));
const nodeOf = (id: number): NodeId => `n${id}`;

export interface Leadership {
  readonly leader: NodeId;
  readonly epoch: number;
  readonly replicas: readonly NodeId[];
  readonly inSync: readonly NodeId[];
}

/** As this broker believes it. Rejects while a partition has no leader. */
export async function leadership({ ask }: Broker, partition: number): Promise<Leadership> {
  const { topics } = await ask(protocol().metadataV12, [topic], false);
  const known = topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
  if (known === undefined) throw new Error(`the broker knows no partition ${partition}`);
  return {
    leader: nodeOf(known.leaderId),
    epoch: known.leaderEpoch,
    replicas: known.replicaNodes.map(nodeOf),
    inSync: known.isrNodes.map(nodeOf),
  };
}

export async function coordinatorOf({ ask }: Broker, kind: 'group' | 'transaction', name: string): Promise<NodeId> {
  const { coordinators } = await ask(protocol().findCoordinatorV4, kind === 'group' ? 0 : 1, [name]);
  if (coordinators[0] === undefined) throw new Error(`the broker names no coordinator of ${name}`);
  return nodeOf(coordinators[0].nodeId);
}

/** The parts of a deployment, such as its databases, their etcd and its proxies. The first group keeps the data, and the others support it. */

import type { Json, Nanos, NodeId } from '../model/types.ts';

export interface NodeGroup {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** How many of them must be present for the group to do its work. */
  readonly quorum: number;
  readonly electionTimeout?: Nanos;
  /** How to ask a node whether it leads the group. */
  readonly leader?: {
    readonly inspect: ReadState;
    leads(state: Json): { readonly term: number } | undefined;
  };
}

export type ReadState = (address: string, node: NodeId) => Promise<Json>;

export const majorityAmong = (nodes: readonly NodeId[]): number => Math.floor(nodes.length / 2) + 1;

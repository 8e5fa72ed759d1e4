/** What the nodes of a quorum store say to each other, and what clients ask. Whoever asks coordinates, and `id` is the question. */
import type { Json, NodeId } from '../../../harness/core/model/types.ts';
import type { Cell, Context } from './versions.ts';

export type Message =
  | { readonly type: 'get'; readonly id: number; readonly key: string }
  | { readonly type: 'put'; readonly id: number; readonly key: string; readonly cell: Cell }
  /** To be kept for `to`, which does not answer. */
  | { readonly type: 'keep'; readonly id: number; readonly key: string; readonly cell: Cell; readonly to: NodeId }
  | { readonly type: 'answer'; readonly id: number; readonly cell: Cell }
  /** The hash at a place of the tree over the keys that both keep. */
  | { readonly type: 'compare'; readonly place: number; readonly sum: number }
  /** All that one of them keeps at a leaf; `back`: the other one is to send its own. */
  | { readonly type: 'leaf'; readonly place: number; readonly back: boolean; readonly cells: Cells }
  /** A node with an empty disk asks what it may have stored. */
  | { readonly type: 'recover'; readonly life: string }
  | { readonly type: 'recovery'; readonly life: string; readonly isRecovered: boolean; readonly cells: Cells };

export type Cells = readonly (readonly [key: string, cell: Cell])[];

export type Request =
  | { readonly action: 'read'; readonly key: string }
  /** Without a context it replaces whatever a read quorum has. */
  | { readonly action: 'write'; readonly key: string; readonly value: Json; readonly context: Context | null };

export type Answer =
  | { readonly outcome: 'done'; readonly values: readonly Json[]; readonly context: Context }
  /** No quorum answered, and nothing was written; or nobody knows how many nodes have stored it. */
  | { readonly outcome: 'not-done' | 'unknown' };

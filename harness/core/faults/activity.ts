/** What a node can be seen to do, at the moment at which it does it. A search aims its faults at these moments. */
import type { NodeId } from '../model/types.ts';
import type { SiteCall } from './crash-sites.ts';

export type NodeActivity =
  /** It has printed a line. */
  | { readonly kind: 'line'; readonly node: NodeId; readonly text: string }
  /** It changes or syncs a file. `site` is the name of that crash site. */
  | { readonly kind: 'file'; readonly node: NodeId; readonly call: SiteCall; readonly site: string }
  /** It receives data from another node. */
  | { readonly kind: 'message'; readonly node: NodeId; readonly from: NodeId };

export interface Activities {
  /** The kinds that this world can see. */
  readonly kinds: readonly NodeActivity['kind'][];
  /** Passes each activity of one kind to the listener, at all nodes and across restarts. Resolves to a function that ends this. */
  watch(kind: NodeActivity['kind'], listener: (activity: NodeActivity) => void): Promise<() => void>;
}

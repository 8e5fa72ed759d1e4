/** What a node can be seen to do, at the moment at which it does it. A search aims its faults at these moments. */
import type { NodeId } from '../model/types.ts';
import { assert } from '../util/errors.ts';
import type { SiteCall } from './crash-sites.ts';

export type NodeActivity =
  /** It has printed a line. It may contain secrets. */
  | { readonly kind: 'line'; readonly node: NodeId; readonly text: string }
  /** It begins to change or sync a file. `site` is the name of that crash site. */
  | { readonly kind: 'file'; readonly node: NodeId; readonly call: SiteCall; readonly site: string }
  /** It receives data from another node. */
  | { readonly kind: 'message'; readonly node: NodeId; readonly from: NodeId };

export interface Activities {
  /** The kinds that this world can see. */
  readonly kinds: readonly NodeActivity['kind'][];
  /** Passes each activity of one kind to the listener, at all nodes and across restarts. Resolves to a function that ends this. */
  watch(kind: NodeActivity['kind'], listener: (activity: NodeActivity) => void): Promise<() => void>;
}

/** Starts to report one kind of activity. Returns a function that ends this. */
export type ActivitySource = (report: (activity: NodeActivity) => void) => (() => void) | Promise<() => void>;

/**
 * Builds a world's `Activities`. No listener is called after its watch has ended.
 *
 * @param schedule runs a listener at the current time, outside the node's own code
 */
export const activitiesOf = (
  sources: { readonly [Kind in NodeActivity['kind']]?: ActivitySource },
  schedule: (action: () => void) => void = (action) => action(),
): Activities => ({
  kinds: Object.keys(sources) as NodeActivity['kind'][],
  async watch(kind, listener) {
    const source = sources[kind];
    assert(source !== undefined, `this world cannot see the activity ${kind}`);
    let isWatching = true;
    const stop = await source((activity) =>
      schedule(() => {
        if (isWatching) listener(activity);
      }),
    );
    return () => {
      if (isWatching) stop();
      isWatching = false;
    };
  },
});

/** Adds a listener to a set. Returns a function that removes it. */
export function subscribe<Listener>(listeners: Set<Listener>, listener: Listener): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

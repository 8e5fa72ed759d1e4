/** Messages between producers, the broker and consumers. */

export type Event = { readonly key: string; readonly id: number };

/** A producer sends an event with its sequence number in the outbox. */
export type Publish = { readonly kind: 'publish'; readonly number: number; readonly event: Event };
/** The broker has stored all events up to `number`. */
export type Published = { readonly kind: 'published'; readonly number: number };

/** A consumer keeps its `subscription` id on disk, so a new id means that it has lost its state. */
export type Subscribe = { readonly kind: 'subscribe'; readonly subscription: number };
/** The broker sends an event with its log offset to a consumer. */
export type Deliver = {
  readonly kind: 'deliver';
  readonly subscription: number;
  readonly offset: number;
  readonly event: Event;
};
export type Handled = { readonly kind: 'handled'; readonly subscription: number; readonly offset: number };

/** What producer, broker and consumers say to each other. */

export type Event = { readonly key: string; readonly id: number };

/** From a producer: the event with its number in the outbox. */
export type Publish = { readonly kind: 'publish'; readonly number: number; readonly event: Event };
/** The broker has all up to this one. */
export type Published = { readonly kind: 'published'; readonly number: number };

/** A consumer keeps its `subscription` as long as its disk: another one says that it knows nothing of what it has done. */
export type Subscribe = { readonly kind: 'subscribe'; readonly subscription: number };
/** To a consumer: the event with its offset in the broker's log. */
export type Deliver = {
  readonly kind: 'deliver';
  readonly subscription: number;
  readonly offset: number;
  readonly event: Event;
};
export type Handled = { readonly kind: 'handled'; readonly subscription: number; readonly offset: number };

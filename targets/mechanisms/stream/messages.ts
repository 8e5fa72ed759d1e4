/** What source, processor and sink say to each other. */

/** `at`: milliseconds of event time, which is when it happened and not when it came. */
export type Event = { readonly at: number; readonly amount: number };

/** The sum of the events from `start` on and before `end`; null where the window has become part of another. */
export type Window = { readonly start: number; readonly end: number; readonly sum: number | null };

export type Fetch = { readonly kind: 'fetch'; readonly from: number };
export type Events = { readonly kind: 'events'; readonly from: number; readonly events: readonly Event[] };
/** A window as the event at this offset of the source has left it. */
export type Result = Window & { readonly kind: 'result'; readonly offset: number };
export type Stored = { readonly kind: 'stored'; readonly start: number; readonly offset: number };

/** What source, processor and sink say to each other. */

/** `at`: milliseconds of event time, which is when it happened and not when it came. */
export type Event = { readonly at: number; readonly amount: number };

/** The sum of the events from `start` on and before `end`; null where the window has become part of another. */
export type Window = { readonly start: number; readonly end: number; readonly sum: number | null };

export type Fetch = { readonly kind: 'fetch'; readonly barrier: number };
/** What a source has between this barrier and the one before. `hasMore`: the next one is there too. */
export type Events = {
  readonly kind: 'events';
  readonly barrier: number;
  readonly events: readonly Event[];
  readonly hasMore: boolean;
};
/** A window as an event has left it; `offset`: so many were counted before that one. */
export type Result = Window & { readonly kind: 'result'; readonly offset: number };
export type Stored = { readonly kind: 'stored'; readonly start: number; readonly offset: number };

/** Messages between sources, the processor and the sink. */

/** `at` is the event time in milliseconds, not the arrival time. */
export type Event = { readonly at: number; readonly amount: number };

/** The sum of the events with `start <= at < end`, or null if the window was merged into another. */
export type Window = { readonly start: number; readonly end: number; readonly sum: number | null };

export type Fetch = { readonly kind: 'fetch'; readonly barrier: number };
/** A source's events between the previous barrier and this one. `hasMore` is true if the next barrier is available. */
export type Events = {
  readonly kind: 'events';
  readonly barrier: number;
  readonly events: readonly Event[];
  readonly hasMore: boolean;
};
/** A window after an update. `offset`, the number of events processed before that update, is its version. */
export type Result = Window & { readonly kind: 'result'; readonly offset: number };
export type Stored = { readonly kind: 'stored'; readonly start: number; readonly offset: number };

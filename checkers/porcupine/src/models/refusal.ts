// Shared by the lock models. A refusal is an observation that the operation was not possible at that moment, so
// refusing a free lock is a violation.

/**
 * Returns the state after an operation that can be refused.
 *
 * @param after The state if it is granted, or `undefined` if it cannot be granted.
 * @param output `false` means refused, and anything else granted. If `tries` is set, `undefined` may mean either.
 */
export function afterRefusable<S>(state: S, after: S | undefined, output: unknown, tries: boolean): S | undefined {
  if (output === false) return after === undefined ? state : undefined;
  return after === undefined && tries && output === undefined ? state : after;
}

/** A refused operation is read-only. */
export function isRefused(_: unknown, output: unknown): boolean {
  return output === false;
}

/** A lost operation is assumed to be granted, because a refused one has no effect. */
export function assumeGranted(): true {
  return true;
}

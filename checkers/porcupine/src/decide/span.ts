// An operation as the deciders see it: a span of time. Most of their arguments are that one returned before another was called.
import type { Decision, Operation } from '../types.ts';

export interface Span {
  /** Its index; -1 where it stands for no operation of the history. */
  readonly op: number;
  readonly call: number;
  /** NEVER if it was lost. */
  readonly return: number;
}

export type Conviction = Extract<Decision, { verdict: 'invalid' }>;

export const NEVER = Number.POSITIVE_INFINITY;
/** Neither before nor after any operation. */
export const UNBOUNDED: Span = { op: -1, call: -NEVER, return: NEVER };

export const spanOf = ({ call, return: end = NEVER }: Operation, op: number): Span => ({ op, call, return: end });
export const isLost = (span: Span): boolean => span.return === NEVER;
export const firstToReturn = (a: Span, b: Span): Span => (b.return < a.return ? b : a);
export const lastCalled = (a: Span, b: Span): Span => (b.call > a.call ? b : a);

export function convict(core: readonly (Span | undefined)[]): Conviction {
  return { verdict: 'invalid', core: [...new Set(core.map((span) => span?.op ?? -1))].filter((op) => op >= 0) };
}

// An operation reduced to its time span, as the specialized checkers use it.
import type { Decision, Operation } from '../types.ts';

export interface Span {
  /** The operation's index, or -1 for a sentinel. */
  readonly op: number;
  readonly call: number;
  /** NEVER if it was lost. */
  readonly return: number;
}

export type Refutation = Extract<Decision, { verdict: 'invalid' }>;

/** The return time of a lost operation. */
export const NEVER = Number.POSITIVE_INFINITY;
/** A sentinel that is concurrent with every operation. */
export const UNBOUNDED: Span = { op: -1, call: -NEVER, return: NEVER };

export const spanOf = ({ call, return: end = NEVER }: Operation, op: number): Span => ({ op, call, return: end });
export const isLost = (span: Span): boolean => span.return === NEVER;
export const firstToReturn = (a: Span, b: Span): Span => (b.return < a.return ? b : a);
export const lastCalled = (a: Span, b: Span): Span => (b.call > a.call ? b : a);

export function refute(core: readonly (Span | undefined)[]): Refutation {
  return { verdict: 'invalid', core: [...new Set(core.map((span) => span?.op ?? -1))].filter((op) => op >= 0) };
}

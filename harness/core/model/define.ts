/**
 * `define…` is identity plus inference: it gives an object literal its type without widening what was written.
 */
import { type DefinedNemesis, injectionOf, type Nemesis } from '../faults/cluster.ts';
import type { FailurePattern, Flaw, Signal, Target, Workload } from './target.ts';
import type { Completion, Invocation, Nanos } from './types.ts';
import type { Checker } from './verdict.ts';

export const defineTarget = <const T extends Target>(target: T): T => target;
/** Programs may call it by either name, whichever it was written with. */
export function defineNemesis<const T extends Nemesis>(nemesis: T): DefinedNemesis<T> {
  const inject = injectionOf(nemesis);
  return { ...nemesis, inject, strike: inject };
}
export const defineWorkload = <const T extends Workload>(workload: T): T => workload;
export const defineChecker = <const T extends Checker>(checker: T): T => checker;
export const definePattern = <const T extends FailurePattern>(pattern: T): T => pattern;
export const defineFlaw = <const T extends Flaw>(flaw: T): T => flaw;
export const defineSignal = <const T extends Signal>(signal: T): T => signal;

/**
 * A client whose library speaks promises (real systems): what it throws unclassified is `info`, never `fail`. A mistake in its own
 * code, such as a call of something that is no function, ends the run with its stack.
 */
export const promisedClient = (
  carry: (invocation: Invocation) => Promise<Completion>,
  close: () => void = () => {},
): { invoke(invocation: Invocation, done: (completion: Completion) => void): void; close(): void } => ({
  invoke(invocation, done) {
    return carry(invocation).then(done, (error: unknown) => {
      if (isMistake(error)) throw error;
      done({ type: 'info', error: String(error) });
    });
  },
  close,
});

/** `fetch` throws a TypeError too where the network fails, and says of what. */
const isMistake = (error: unknown): boolean =>
  error instanceof ReferenceError || (error instanceof TypeError && error.cause === undefined);

export const milliseconds = (count: number): Nanos => count * 1_000_000;
export const seconds = (count: number): Nanos => count * 1_000_000_000;

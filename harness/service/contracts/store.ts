/** What a contract tells `crash-states` about its data: how to change it, how to read it back, and what is right. */
import type { Scenario } from '../../core/model/target.ts';
import type { History, Invocation, Nanos, Operation } from '../../core/model/types.ts';
import type { Checker } from '../../core/model/verdict.ts';
import type { Random } from '../../core/util/random.ts';

/** The only client of a store. A wait ends the try if the store exits, breaks a rule, or takes too long. */
export interface StoreClient {
  readonly random: Random;
  soFar(): History;
  /** A number that no other value of the history has. It is also the size in bytes that the value should have. */
  newNumber(): number;
  /** Repeats an operation until it succeeds. */
  succeed(invocationOf: () => Invocation): Promise<Operation>;
  /** Calls a hook, and resolves to its error for `until`. The run reports a failed hook in any case. */
  hook(invocation: Invocation): Promise<string | undefined>;
  /** Repeats `attempt` for as long as it says what is still lacking. */
  until(attempt: () => Promise<string | undefined>): Promise<void>;
}

export type StoreWork = (client: StoreClient) => Promise<unknown>;

export interface StoreWorkload {
  readonly add: StoreWork;
  /** Several values in one operation. Default: `add`. */
  readonly addMany?: StoreWork;
  readonly remove?: StoreWork;
  /** Calls the hook that rewrites the store's files. */
  readonly compact?: StoreWork;
  /** The first requests after a start. */
  readonly look: StoreWork;
  /** Reads so much that the rules see any loss. */
  readonly readAll: StoreWork;
  /** How long the promises let the store take to show a change. */
  readonly showsWithin?: Nanos;
  /** How long they let it take to save one. */
  readonly savesWithin?: Nanos;
  readonly rules: readonly Checker[];
}

export interface Store extends StoreWorkload {
  readonly mechanism: string;
  readonly survives: 'nothing' | 'kill' | 'power-loss';
  readonly recoverWithin: Nanos;
  /** Whether the promises let it refuse to work after the faults of this history. */
  mayRefuse(history: History): boolean;
  /** The name under which its client is registered. */
  readonly workload: Scenario['workload'];
}

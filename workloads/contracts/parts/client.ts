/** What the functions of a contract's `client` and `hooks` get. */

import type { NodeId } from '#harness/core/model/types';
import type { DurationText } from '#harness/core/util/duration';
import type { ServiceContext } from '#harness/service/context';

/** The argument of a contract's operation or hook: what to do, and the functions that send requests to `node`. */
export interface ContractCall<Input = null, Session = unknown> extends ServiceContext {
  /** The node to ask. For a driver of your own, `address(node)` is its `host:port`. */
  readonly node: NodeId;
  /** The key, lock or user that the call is about. Empty if there is none. */
  readonly key: string;
  readonly input: Input;
  /** What the client's `open` has returned for `node`. Hooks have none. To type it, write `call: ContractCall<number, MongoClient>`. */
  readonly session: Session;
}

/** What the `client` of any contract may have besides its operations. */
export interface WithSession {
  /** Connects to `node`. Operations get the result as `session`, one at a time, until one of them throws or times out. */
  open?(call: ContractCall): unknown;
  /** Closes `session`. */
  close?(call: ContractCall): unknown;
}

/** The options of a contract that has hooks. */
export interface WithHooks<Hooks> {
  /** What an operator does. Each opens more scenarios. */
  readonly hooks?: Hooks;
  /** After this time, the outcome of a hook is unknown. Default: 30 s. */
  readonly hookTimeout?: DurationText;
}

/** Administration that changes no value, by name: a compaction, a defragmentation, the granting of a permission. */
export type MaintenanceHooks = Readonly<Record<string, (call: ContractCall) => Promise<unknown>>>;

/**
 * `pitchpole/sim`: the toolkit for nodes that run in the simulator, and for their clients and scenarios. The built-in
 * mechanisms are made of the same parts. Node code measures time in nanoseconds: see `seconds` and `milliseconds`.
 */

export { onlyAsPlanned } from '../harness/core/model/as-planned.ts';
export type {
  /** A node's view of time, which faults can skew. */
  Clock,
  Disk,
  Environment,
  Metrics,
  /** Sends messages to other nodes. */
  Network,
  Node,
  NodeFactory,
  /** A node's named timers. */
  Timers,
} from '../harness/core/model/node.ts';
export type {
  Cause,
  DiskCall,
  NodeStep,
  Rules,
} from '../harness/core/model/rules.ts';
export { readSettings } from '../harness/core/model/settings.ts';
export type {
  Invariants,
  Membership,
  Reply,
  Violation,
} from '../harness/core/model/target.ts';
export { loadLibrary } from '../harness/worlds/sim/library/library.ts';
export {
  /** The pending requests of one node to its peers. */
  type Calls,
  /** Creates request-response messaging between nodes, with timeouts. */
  createCalls,
} from '../targets/mechanisms/parts/calls.ts';
export { askOnce, followLeader } from '../targets/mechanisms/parts/clients.ts';
export { field, numberField } from '../targets/mechanisms/parts/fields.ts';
export {
  durably,
  /** An append-only file of records. */
  type Journal,
  /** Opens a journal and recovers its records. Calls `ready` once they are durable. */
  openJournal,
} from '../targets/mechanisms/parts/journal.ts';
export { often, usual, within } from '../targets/mechanisms/parts/scenario.ts';
export {
  /** Simulates a pool of workers with a queue, so that requests take time. */
  createService,
} from '../targets/mechanisms/parts/service.ts';

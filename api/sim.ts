/**
 * `pitchpole/sim`: the toolkit for nodes that run in the simulator, and for their clients and scenarios. The built-in
 * mechanisms are made of the same parts. Node code measures time in nanoseconds: see `seconds` and `milliseconds`.
 */

export { onlyAsPlanned } from '../harness/core/model/as-planned.ts';
export type {
  Clock,
  Disk,
  Environment,
  Metrics,
  Network,
  Node,
  NodeFactory,
  Timers,
} from '../harness/core/model/node.ts';
export type { Cause, DiskCall, NodeStep, Rules } from '../harness/core/model/rules.ts';
export { readSettings } from '../harness/core/model/settings.ts';
export type { Invariants, Membership, Reply, Violation } from '../harness/core/model/target.ts';
export { loadLibrary } from '../harness/sim/library/library.ts';
export { type Calls, createCalls } from '../targets/mechanisms/parts/calls.ts';
export { askOnce, followLeader } from '../targets/mechanisms/parts/clients.ts';
export { field, numberField } from '../targets/mechanisms/parts/fields.ts';
export { durably, type Journal, openJournal } from '../targets/mechanisms/parts/journal.ts';
export { often, usual, within } from '../targets/mechanisms/parts/scenario.ts';
export { createService } from '../targets/mechanisms/parts/service.ts';

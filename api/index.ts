/**
 * What a project that tests its own system imports from `pitchpole`.
 */

export { composeFile } from '../harness/compose/compose-file.ts';
export { type Config, defineConfig } from '../harness/config.ts';
export type * from '../harness/core/faults/cluster.ts';
export * as faultPlan from '../harness/core/faults/fault-plan.ts';
/** The name that `faultPlan` had. */
export * as weather from '../harness/core/faults/fault-plan.ts';
export type { Generator, GeneratorContext, Step } from '../harness/core/generators/generator.ts';
export * from '../harness/core/generators/generators.ts';
export { onlyAsPlanned } from '../harness/core/model/as-planned.ts';
export * from '../harness/core/model/define.ts';
export type * from '../harness/core/model/finding.ts';
export type * from '../harness/core/model/former-names.ts';
export type * from '../harness/core/model/node.ts';
export type { Cause, DiskCall, NodeStep, Rules } from '../harness/core/model/rules.ts';
export { readSettings } from '../harness/core/model/settings.ts';
export type * from '../harness/core/model/target.ts';
export type * from '../harness/core/model/types.ts';
export * from '../harness/core/model/verdict.ts';
export { HarnessError } from '../harness/core/util/errors.ts';
export type { Random } from '../harness/core/util/random.ts';
export * from '../harness/http-client.ts';
export { type ClientProgramOptions, clientProgram } from '../harness/process/client-program.ts';
export { type RunOptions, runOnce } from '../harness/run/run.ts';
export { defineService, type Service } from '../harness/service.ts';
export { loadLibrary } from '../harness/sim/library/library.ts';
export { checkers, nemeses, workloads } from '../targets/catalogue.ts';
// What mechanisms of one's own are put together from, as ours are.
export { type Calls, createCalls } from '../targets/mechanisms/parts/calls.ts';
export { askOnce, followLeader } from '../targets/mechanisms/parts/clients.ts';
export { field, numberField } from '../targets/mechanisms/parts/fields.ts';
export { durably, type Journal, openJournal } from '../targets/mechanisms/parts/journal.ts';
export { often, usual, within } from '../targets/mechanisms/parts/scenario.ts';
export { createService } from '../targets/mechanisms/parts/service.ts';

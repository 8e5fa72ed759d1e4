/**
 * What a project that tests its own system imports from `pitchpole`.
 */

// What mechanisms of one's own are put together from, as ours are.
export { type Calls, createCalls } from '../targets/mechanisms/parts/calls.ts';
export { askOnce, followLeader } from '../targets/mechanisms/parts/clients.ts';
export { field, numberField } from '../targets/mechanisms/parts/fields.ts';
export { durably, type Journal, openJournal } from '../targets/mechanisms/parts/journal.ts';
export { often, usual, within } from '../targets/mechanisms/parts/scenario.ts';
export { createService } from '../targets/mechanisms/parts/service.ts';
export { composeFile } from './compose.ts';
export { type Config, defineConfig } from './config.ts';
export { onlyAsPlanned } from './core/as-planned.ts';
export type * from './core/cluster.ts';
export * from './core/define.ts';
export { HarnessError } from './core/errors.ts';
export * as faultPlan from './core/fault-plan.ts';
/** The name that `faultPlan` had. */
export * as weather from './core/fault-plan.ts';
export type * from './core/finding.ts';
export type * from './core/former-names.ts';
export type { Generator, GeneratorContext, Step } from './core/generator.ts';
export * from './core/generators.ts';
export type * from './core/node.ts';
export type { Random } from './core/random.ts';
export type { Cause, DiskCall, NodeStep, Rules } from './core/rules.ts';
export { readSettings } from './core/settings.ts';
export type * from './core/target.ts';
export type * from './core/types.ts';
export * from './core/verdict.ts';
export * from './http-client.ts';
export { type ClientProgramOptions, clientProgram } from './process/client-program.ts';
export { type RunOptions, runOnce } from './run/run.ts';
export { defineService, type Service } from './service.ts';
export { checkers, nemeses, workloads } from './shipped.ts';
export { loadLibrary } from './sim/library.ts';

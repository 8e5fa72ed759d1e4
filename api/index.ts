/**
 * `pitchpole`: what a config file needs to describe a system, its clients, its faults and its checks.
 *
 * Generators for your own workloads are in `pitchpole/generators`, the toolkit for simulated nodes is in `pitchpole/sim`,
 * and the helper for test runners is in `pitchpole/test`.
 */

export { type Config, type ConfigInput, defineConfig } from '../controller/options/define-config.ts';
export type {
  ActiveFault,
  Cluster,
  FaultContext,
  Heal,
  LinkTraffic,
  Nemesis,
  Topology,
} from '../harness/core/faults/cluster.ts';
export type { FaultExclusion, FaultModel, MatrixFault } from '../harness/core/faults/fault-model.ts';
/**
 * Builders for fault plans: `fault`, `at`, `every`, `during`, `sequence`, `parallel`, `mix` and `swarm`.
 *
 * @example
 * faultPlan.every(['2s', '5s'], faultPlan.fault('kill', '1s'));
 */
// biome-ignore lint/performance/noReExportAll: A namespace adds only one name to the API.
export * as faultPlan from '../harness/core/faults/fault-plan.ts';
export type {
  Capability,
  FaultSpec,
} from '../harness/core/faults/faults.ts';
export {
  defineChecker,
  defineNemesis,
  defineWorkload,
  milliseconds,
  promisedClient,
  seconds,
} from '../harness/core/model/define.ts';
export type { RunId } from '../harness/core/model/finding.ts';
export type { ContainerInput, FaultPlanInput, ScenarioInput, SpanInput } from '../harness/core/model/inputs.ts';
export type { ServiceProgram } from '../harness/core/model/stack/service-program.ts';
export type { AnsweredRequest, StubEffect, StubLog, StubRequest } from '../harness/core/model/stack/stub.ts';
export type {
  BackgroundWork,
  Client,
  ClientFactory,
  Connection,
  Control,
  FaultPlan,
  FaultRule,
  /** A command that succeeds once a container is ready. */
  HealthCheck,
  ImageRecipe,
  /** A host path or a named volume to mount in a container. */
  Mount,
  Scenario,
  Span,
  System,
  /** The settings of one container. */
  SystemContainer,
  Workload,
  WorkloadPlan,
} from '../harness/core/model/target.ts';
export type {
  Completion,
  ErrorKind,
  Evidence,
  Fault,
  History,
  HistoryHeader,
  Invocation,
  Json,
  JsonObject,
  Nanos,
  NodeEvent,
  NodeId,
  Observation,
  Operation,
  VariantSettings,
  WorldKind,
} from '../harness/core/model/types.ts';
export {
  type Anomaly,
  abstained,
  /** Checks a recorded history and returns a verdict. */
  type Checker,
  invalid,
  measured,
  unknown,
  /** `valid` (pass), `invalid` (fail) or `unknown` (inconclusive). */
  type Validity,
  /** The result of one checker for one history. */
  type Verdict,
  valid,
  type Watch,
} from '../harness/core/model/verdict.ts';
export type { Duration, DurationText } from '../harness/core/util/duration.ts';
export { HarnessError } from '../harness/core/util/errors.ts';
export type { Random } from '../harness/core/util/random.ts';
export type { Accepted } from '../harness/service/accept.ts';
export { type Action, type ActionContext, type Actions, action } from '../harness/service/actions/action.ts';
export {
  type Flow,
  type FlowOptions,
  flow,
  type StepContext,
  type StepOptions,
} from '../harness/service/actions/flow.ts';
export { type BetweenOptions, between, freshLike } from '../harness/service/actions/values.ts';
export type { ContainedProgram, ContainedProgramOptions } from '../harness/service/client-program/definition.ts';
export type { BrowserRequests, ServiceContext, SetupData } from '../harness/service/context.ts';
export type { Contract } from '../harness/service/contracts/contract.ts';
export type { ServiceHooks } from '../harness/service/hooks.ts';
export {
  type HttpActions,
  type HttpClient,
  type HttpOperation,
  httpClient,
} from '../harness/service/http/client.ts';
export type { HttpOptions, HttpRequests } from '../harness/service/http/session.ts';
export {
  type AtMostOnceOptions,
  atLeastOnce,
  atMostOnce,
  type ExactlyOnceOptions,
  exactlyOnce,
} from '../harness/service/invariants/effects.ts';
export {
  always,
  type CheckResult,
  type EventuallyOptions,
  eventually,
  type Invariant,
  type InvariantOptions,
  type InvariantViolation,
  sometimes,
} from '../harness/service/invariants/invariant.ts';
export type { ActionRequest, HistorySoFar } from '../harness/service/invariants/past.ts';
export {
  type ConservedOptions,
  conserved,
  type WithinBoundsOptions,
  withinBounds,
} from '../harness/service/invariants/quantities.ts';
export type { DependencyError, ModuleCall, ModuleContext, ModuleDependency } from '../harness/service/modules/call.ts';
export type { ServiceModule } from '../harness/service/modules/module.ts';
export type {
  /** The description of a service for `defineService`. */
  Service,
} from '../harness/service/service.ts';
export type { ServiceStatus } from '../harness/service/status.ts';
export type { StoreLogin } from '../harness/service/stores/find.ts';
export type { Queries, Sql, SqlQuery } from '../harness/service/stores/queries.ts';
export type { Stub, StubRoute } from '../harness/service/stubs/stubs.ts';
export type { CsrfOptions } from '../harness/service/users/cookies.ts';
export type { FormFields, FormOptions, Page } from '../harness/service/users/form.ts';
export type { LoginContext, Users } from '../harness/service/users/login.ts';
export type { User, UserContext } from '../harness/service/users/visitors.ts';
export { composeFile } from '../harness/worlds/compose/compose-file.ts';
export type {
  /** Options of `clientProgram`. */
  ClientProgramOptions,
} from '../harness/worlds/process/client-program.ts';
export { nemeses, workloads } from '../targets/built-ins.ts';
export type { FlawInput, PatternInput, TargetInput } from '../targets/catalogue/define.ts';
export { defineFlaw, definePattern, defineSignal, defineTarget } from '../targets/catalogue/define.ts';
export type { KnownFailure } from '../targets/catalogue/definitions.ts';
export type { FailurePattern, Flaw, Signal, Target } from '../targets/catalogue/flaws.ts';
export type {
  FaultCoverage,
  FaultPair,
  Finding,
  RunResult,
  SuiteResult,
} from '../targets/catalogue/results.ts';
export { sqlTransactions } from '../targets/systems/sql/client.ts';
export type { SqlTransactionOptions } from '../targets/systems/sql/options.ts';
export { batch } from '../workloads/contracts/batch/contract.ts';
export type { BatchOptions } from '../workloads/contracts/batch/options.ts';
export { bulkhead } from '../workloads/contracts/bulkhead/contract.ts';
export type { BulkheadOptions } from '../workloads/contracts/bulkhead/options.ts';
export { cache } from '../workloads/contracts/cache/contract.ts';
export type { CacheOptions } from '../workloads/contracts/cache/options.ts';
export { circuitBreaker } from '../workloads/contracts/circuit-breaker/contract.ts';
export type { CircuitBreakerOptions } from '../workloads/contracts/circuit-breaker/options.ts';
export { consensus } from '../workloads/contracts/consensus/contract.ts';
export type { ConsensusOptions } from '../workloads/contracts/consensus/options.ts';
export { events, queue } from '../workloads/contracts/events/contract.ts';
export type { EventsOptions } from '../workloads/contracts/events/options.ts';
export { fanOut } from '../workloads/contracts/fan-out/contract.ts';
export type { FanOutOptions } from '../workloads/contracts/fan-out/options.ts';
export { index, keyValue } from '../workloads/contracts/index/contract.ts';
export type { IndexOptions } from '../workloads/contracts/index/options.ts';
export { lock } from '../workloads/contracts/lock/contract.ts';
export type { LockOptions } from '../workloads/contracts/lock/options.ts';
export { log } from '../workloads/contracts/log/contract.ts';
export type { LogOptions } from '../workloads/contracts/log/options.ts';
export { partitioning } from '../workloads/contracts/partitioning/contract.ts';
export type { PartitioningOptions } from '../workloads/contracts/partitioning/options.ts';
export type { ContractCall } from '../workloads/contracts/parts/client.ts';
export type { WithOptionalClient, WithProgram } from '../workloads/contracts/parts/contract.ts';
export type {
  BatchModule,
  BulkheadModule,
  CacheModule,
  CircuitBreakerModule,
  FanOutModule,
  LockModule,
  ProxyModule,
  RateLimitModule,
  RetryModule,
  SamplingModule,
  ShadowModule,
} from '../workloads/contracts/parts/modules/types.ts';
export type { WatchCall, WatchEvent } from '../workloads/contracts/parts/watches/operation.ts';
export { proxy } from '../workloads/contracts/proxy/contract.ts';
export type { ProxyOptions } from '../workloads/contracts/proxy/options.ts';
export { quorum } from '../workloads/contracts/quorum/contract.ts';
export type { QuorumOptions } from '../workloads/contracts/quorum/options.ts';
export { rateLimit } from '../workloads/contracts/rate-limit/contract.ts';
export type { RateLimitOptions } from '../workloads/contracts/rate-limit/options.ts';
export { replication } from '../workloads/contracts/replication/contract.ts';
export type { ReplicationOptions } from '../workloads/contracts/replication/options.ts';
export { retry } from '../workloads/contracts/retry/contract.ts';
export type { RetryOptions } from '../workloads/contracts/retry/options.ts';
export { sampling } from '../workloads/contracts/sampling/contract.ts';
export type { SamplingOptions } from '../workloads/contracts/sampling/options.ts';
export { shadow } from '../workloads/contracts/shadow/contract.ts';
export type { ShadowOptions } from '../workloads/contracts/shadow/options.ts';
export { snapshot } from '../workloads/contracts/snapshot/contract.ts';
export type { SnapshotOptions } from '../workloads/contracts/snapshot/options.ts';
export { stream } from '../workloads/contracts/stream/contract.ts';
export type { StreamOptions } from '../workloads/contracts/stream/options.ts';
export { checkers, clientProgram, defineService, type RunConfig, runOnce, type ServiceInput } from './wrappers.ts';

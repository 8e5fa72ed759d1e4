/**
 * Names that `pitchpole` used to export. They keep working. "Internal" means that a name has no public replacement: derive
 * such a type from a public one, as in `Finding['flaws'][number]`.
 */
import * as faultPlan from '../harness/core/faults/fault-plan.ts';

export type {
  /** @deprecated Internal. */
  Acquitted,
  /** @deprecated Internal. */
  Asked,
  /** @deprecated Internal. */
  FlawEvidence,
  /** @deprecated Internal. */
  FlawFinding,
  /** @deprecated Internal. */
  flawOf,
  /** @deprecated Internal. */
  ResolvedRun,
  /** @deprecated Internal. */
  Searched,
  /** @deprecated Internal. */
  ShrunkRun,
  /** @deprecated Internal. */
  worstStatus,
} from '../harness/core/codec/stored.ts';
export type {
  /** @deprecated Use `ActiveFault`. */
  ActiveFault as Injury,
  /** @deprecated Internal. */
  Administration,
  /** @deprecated Internal. */
  CrashMoment,
  /** @deprecated Internal. */
  CrashPoint,
  /** @deprecated Internal. */
  crashMoments,
  /** @deprecated Internal. */
  DiskOperation,
  /** @deprecated Internal. */
  diskOperations,
  /** @deprecated Use `FaultContext`. */
  FaultContext as Strike,
  /** @deprecated Use `Heal`. */
  Heal as Mend,
  /** @deprecated Internal. */
  Inject,
  /** @deprecated Internal. */
  Inspection,
  /** @deprecated Internal. */
  injectionOf,
  /** @deprecated Internal. */
  NemesisFacts,
  /** @deprecated Internal. */
  Trap,
} from '../harness/core/faults/cluster.ts';
export type {
  /** @deprecated Internal. */
  Corruption,
  /** @deprecated Internal. */
  Corruption as Rot,
  /** @deprecated Internal. */
  DiskFault,
  /** @deprecated Internal. */
  DiskFault as DiskSpoil,
  /** @deprecated Internal. */
  Disturbance,
  /** @deprecated Internal. */
  FaultKind,
  /** @deprecated Internal. */
  FaultOf,
  /** @deprecated Internal. */
  FaultTable,
  /** @deprecated Internal. */
  Grudge,
  /** @deprecated Internal. */
  injectFrom,
  /** @deprecated Internal. */
  Limit,
} from '../harness/core/faults/faults.ts';
export type {
  /** @deprecated Import it from `pitchpole/generators`. */
  Generator,
  /** @deprecated Import it from `pitchpole/generators`. */
  GeneratorContext,
  /** @deprecated Import it from `pitchpole/generators`. */
  Step,
} from '../harness/core/generators/generator.ts';
export {
  /** @deprecated Use `generator.update?.(event) ?? generator`. */
  applyUpdate as told,
  /** @deprecated Import it from `pitchpole/generators`. */
  concat,
  /** @deprecated Import it from `pitchpole/generators`. */
  delay,
  /** @deprecated Import it from `pitchpole/generators`. */
  fromList,
  /** @deprecated Import it from `pitchpole/generators`. */
  limit,
  /** @deprecated Import it from `pitchpole/generators`. */
  mix,
  /** @deprecated Import it from `pitchpole/generators`. */
  nothing,
  /** @deprecated Import it from `pitchpole/generators`. */
  once,
  /** @deprecated Import it from `pitchpole/generators`. */
  openLoop,
  /** @deprecated Import it from `pitchpole/generators`. */
  phases,
  /** @deprecated Import it from `pitchpole/generators`. */
  repeat,
  /** @deprecated Import it from `pitchpole/generators`. */
  sleep,
  /** @deprecated Import it from `pitchpole/generators`. */
  stagger,
  /** @deprecated Import it from `pitchpole/generators`. */
  timeLimit,
  /** @deprecated Import it from `pitchpole/generators`. */
  transform,
} from '../harness/core/generators/generators.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  onlyAsPlanned,
} from '../harness/core/model/as-planned.ts';
export type {
  /** @deprecated Internal. */
  ClaimFinding,
  /** @deprecated Internal. */
  Coverage,
  /** @deprecated Internal. */
  FutureMoment,
  /** @deprecated Internal. */
  leastServed,
  /** @deprecated Internal. */
  pointOfNoReturn,
  /** @deprecated Internal. */
  Shard,
  /** @deprecated Internal. */
  shardText,
  /** @deprecated Internal. */
  validityOf as judge,
} from '../harness/core/model/finding.ts';
export type {
  /** @deprecated Import it from `pitchpole/sim`. */
  Clock,
  /** @deprecated Import it from `pitchpole/sim`. */
  Disk,
  /** @deprecated Import it from `pitchpole/sim`. */
  Environment,
  /** @deprecated Import it from `pitchpole/sim`. */
  Metrics,
  /** @deprecated Internal. */
  mostConnections,
  /** @deprecated Import it from `pitchpole/sim`. */
  Network,
  /** @deprecated Import it from `pitchpole/sim`. */
  Node,
  /** @deprecated Import it from `pitchpole/sim`. */
  NodeFactory,
  /** @deprecated Import it from `pitchpole/sim`. */
  Timers,
} from '../harness/core/model/node.ts';
export type {
  /** @deprecated Internal. */
  Claim,
  /** @deprecated Internal. */
  Documentation,
  /** @deprecated Internal. */
  DocumentCard,
  /** @deprecated Internal. */
  Range,
  /** @deprecated Internal. */
  Resolution,
  /** @deprecated Internal. */
  Sabotage,
  /** @deprecated Internal. */
  ShownRuns,
  /** @deprecated Internal. */
  Varied,
} from '../harness/core/model/pattern.ts';
export type {
  /** @deprecated Import it from `pitchpole/sim`. */
  Cause,
  /** @deprecated Import it from `pitchpole/sim`. */
  DiskCall,
  /** @deprecated Import it from `pitchpole/sim`. */
  NodeStep,
  /** @deprecated Import it from `pitchpole/sim`. */
  Rules,
} from '../harness/core/model/rules.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  readSettings,
} from '../harness/core/model/settings.ts';
export type {
  /** @deprecated Use `Connection`. */
  Connection as Door,
  /** @deprecated Internal. */
  Effect,
  /** @deprecated Use `FaultPlan`. */
  FaultPlan as Weather,
  /** @deprecated Import it from `pitchpole/sim`. */
  Invariants,
  /** @deprecated Import it from `pitchpole/sim`. */
  Membership,
  /** @deprecated Import it from `pitchpole/sim`. */
  Reply,
  /** @deprecated Import it from `pitchpole/sim`. */
  Violation,
} from '../harness/core/model/target.ts';
export type {
  /** @deprecated Internal. */
  assembledNote,
  /** @deprecated Internal. */
  Changes,
  /** @deprecated Internal. */
  coreFault,
  /** @deprecated Internal. */
  invariantNote,
  /** @deprecated Internal. */
  Message,
  /** @deprecated Internal. */
  ScheduledFault,
  /** @deprecated Internal. */
  Script as Story,
  /** @deprecated Internal. */
  Script,
  /** @deprecated Internal. */
  ScriptOperation as StoryOperation,
  /** @deprecated Internal. */
  ScriptOperation,
  /** @deprecated Internal. */
  sabotageNote,
  /** @deprecated Internal. */
  stallNote,
  /** @deprecated Internal. */
  unknownNode,
  /** @deprecated Use `VariantSettings`. */
  VariantSettings as Variant,
} from '../harness/core/model/types.ts';
export {
  /** @deprecated Internal. */
  abstentionsOf,
  /** @deprecated Internal. */
  type Counterexample,
  /** @deprecated Internal. */
  type CycleStep,
  /** @deprecated Internal. */
  measuresOf,
  /** @deprecated Internal. */
  type Stage,
  /** @deprecated Internal. */
  type Stages,
  /** @deprecated Internal. */
  together,
  /** @deprecated Internal. */
  worst,
} from '../harness/core/model/verdict.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  loadLibrary,
} from '../harness/worlds/sim/library/library.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  type Calls,
  /** @deprecated Import it from `pitchpole/sim`. */
  createCalls,
} from '../targets/mechanisms/parts/calls.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  askOnce,
  /** @deprecated Import it from `pitchpole/sim`. */
  followLeader,
} from '../targets/mechanisms/parts/clients.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  field,
  /** @deprecated Import it from `pitchpole/sim`. */
  numberField,
} from '../targets/mechanisms/parts/fields.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  durably,
  /** @deprecated Import it from `pitchpole/sim`. */
  type Journal,
  /** @deprecated Import it from `pitchpole/sim`. */
  openJournal,
} from '../targets/mechanisms/parts/journal.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  often,
  /** @deprecated Import it from `pitchpole/sim`. */
  usual,
  /** @deprecated Import it from `pitchpole/sim`. */
  within,
} from '../targets/mechanisms/parts/scenario.ts';
export {
  /** @deprecated Import it from `pitchpole/sim`. */
  createService,
} from '../targets/mechanisms/parts/service.ts';
export type {
  /** @deprecated Internal. */
  isExpected,
  /** @deprecated Internal. */
  isUnjudged,
  /** @deprecated Internal. */
  runName,
} from './former-signatures.ts';
export {
  /** @deprecated Use `faultPlan`. */
  faultPlan as weather,
};

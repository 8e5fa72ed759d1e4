// elle-ts: finds transactional anomalies in a history, and reports the isolation levels that they rule out.
export {
  anomalyNames,
  forbidden,
  friendly,
  isModel,
  modelNames,
  ruledOut,
  suggestModel,
} from './consistency/models.ts';
export { type Decision, type DecisionOptions, decideListAppend, decideRegister } from './decide.ts';
export { type BankOp, type BankOptions, checkBank } from './derived/bank.ts';
export { checkCausalReverse } from './derived/causal-reverse.ts';
export { checkClosedPredicate } from './derived/closed-predicate.ts';
export type { Predicate, PredicateOp } from './derived/closed-universe.ts';
export { checkInsertPairs, type InsertOp } from './derived/insert-pairs.ts';
export { missedAppends } from './derived/lists.ts';
export { checkLongFork } from './derived/long-fork.ts';
export type { DerivedResult } from './derived/result.ts';
export { checkWeak, type WeakLevel } from './derived/weak.ts';
export { checkListAppend } from './list-append.ts';
export { checkRegister, type RegisterOptions } from './register.ts';
export type {
  Anomaly,
  AppendOp,
  CheckOptions,
  EdgeType,
  Key,
  RegisterOp,
  Result,
  Step,
  Transaction,
  Value,
} from './types.ts';

/** Where the shrinking of a service starts. Its runs are slow, so short scripts are tried before the whole run. */
import { isApplication } from '../../core/measure/application.ts';
import { injectedFaults } from '../../core/measure/phases.ts';
import { milliseconds } from '../../core/model/define.ts';
import { stepInputOf } from '../../core/model/flow-step.ts';
import type { Fault, History, Nanos, Operation, ScheduledFault } from '../../core/model/types.ts';
import type { Anomaly, Verdict } from '../../core/model/verdict.ts';
import { scriptOf } from '../../run/script.ts';
import type { ScriptSetup, SeededScript } from './seeded-script.ts';
import { endedAt, openingOf } from './steps.ts';

/** A script to start from, and the number of other seeds that it gets. */
export type Opening = readonly [script: SeededScript, otherSeeds: number];

interface Failure extends ScriptSetup {
  readonly history: History;
  readonly verdicts?: readonly Verdict[];
  readonly anomaly: string;
}

/**
 * The run as a script. A service's schedule says only which faults to take in turn, and waits for recovery between them, so the
 * script gets the faults that the history records. Its final reads poll until a deadline, so they are left to the workload.
 */
function serviceScriptOf(history: History): SeededScript {
  const { seed, nodes, schedule, load } = history.header;
  const { script } = history.header;
  if (script !== undefined) return { seed, nodes: nodes.length, schedule, script };
  const operations = scriptOf(history, 0).operations.filter(({ phase }) => phase === 'main');
  const faults = injectedFaults(history).map((fault) => asScheduled(fault, history.endedAt));
  const duration = Math.max(load?.duration ?? 0, (operations.at(-1)?.at ?? 0) + 1, ...faults.map(endOf));
  return { seed, nodes: nodes.length, schedule: faults, script: { duration, operations, finalReads: true } };
}

function asScheduled(fault: Fault, endOfRun: Nanos): ScheduledFault {
  const { id, nemesis, options, trap, from, until = endOfRun } = fault;
  const at = trap === undefined ? from : trap.setAt;
  const link = options.between === 'next' && fault.link ? [fault.link.from, fault.link.to] : undefined;
  const between = options.direction === 'replies' ? link?.toReversed() : link;
  return { nemesis, options: between ? { ...options, between } : options, at, lasts: until - at, stream: id };
}

const endOf = ({ at, lasts }: ScheduledFault): Nanos => at + lasts;

/**
 * How many of the earlier operations on the same entity an excerpt keeps, in the order in which they are tried. A race needs a few
 * of them to set it up, and each number gives the same seed another timing.
 */
const contextSizes = [0, 2, 4, 8, 3, 6, 16, 64];
/** A race happens in only some runs of an excerpt, and another occurrence may depend less on timing. */
const excerptAttempts = 2 * contextSizes.length;
/** When an excerpt begins. The opening operations are over by then. */
const excerptStart = milliseconds(100);

/** One occurrence of the anomaly. */
interface Occurrence {
  /** The operations that prove it, apart from final reads. */
  readonly proof: readonly Operation[];
  /** The other operations on the same entity that began before the proof ended. */
  readonly related: readonly Operation[];
}

/** The scripts to try, shortest first: excerpts around the anomaly, everything up to its first occurrence, and the whole run. */
export function serviceOpenings(failure: Failure): readonly Opening[] {
  const { history, verdicts = [], anomaly } = failure;
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies).filter(({ name }) => name === anomaly);
  const whole = withWatchLimit(serviceScriptOf(history), anomalies[0], history);
  const conflicts = occurrencesOf(anomalies.map(conflictOf), history);
  const proofs = occurrencesOf(anomalies, history);
  const [first] = conflicts;
  if (first === undefined) return [[whole, 2]];
  const repeats = new Map<string, number>();
  const excerpts = Array.from({ length: excerptAttempts }, (_, attempt): Opening => {
    const occurrences = attempt < contextSizes.length ? conflicts : proofs;
    const occurrence = occurrences[attempt % occurrences.length] ?? first;
    const kept = withContext(occurrence, contextSizes[attempt % contextSizes.length] ?? 0);
    // The seed decides which processes stall, which a race may need. So it changes only for an excerpt that has been tried.
    const name = kept.map(({ index }) => index).join();
    const tried = repeats.get(name) ?? 0;
    repeats.set(name, tried + 1);
    return [{ ...excerptOf(whole, kept, openingOf(failure)), seed: (whole.seed + tried) >>> 0 }, 0];
  });
  return [...excerpts, [endedAt(whole, endOfAll(whole, withContext(first, 0))), 1], [whole, 1]];
}

/** Watching for late effects takes most of a short run. No effect can have been later than the anomaly that it caused. */
function withWatchLimit(whole: SeededScript, anomaly: Anomaly | undefined, history: History): SeededScript {
  if (anomaly?.at === undefined || !isApplication(history)) return whole;
  return { ...whole, script: { ...whole.script, watch: anomaly.at } };
}

/**
 * A violation of linearizability first cites the blocked operation and the change that it contradicts. The rest of its proof can go
 * back to the first write of the key, so the conflict alone is tried first. It may lack the write of the value that was read.
 */
function conflictOf(anomaly: Anomaly): Anomaly {
  return anomaly.counterexample === undefined ? anomaly : { ...anomaly, operations: anomaly.operations.slice(0, 2) };
}

const occurrencesOf = (anomalies: readonly Anomaly[], history: History): Occurrence[] =>
  anomalies
    .map((anomaly) => occurrenceOf(anomaly, history))
    .filter(({ proof, related }) => proof.length + related.length > 0);

/** An operation is on the same entity if it has a key of the proof, or if its input has a value that the anomaly names. */
function occurrenceOf({ operations: indices, values = [] }: Anomaly, { operations }: History): Occurrence {
  const evidence = indices.flatMap((index) => operations[index] ?? []);
  const end = Math.max(...evidence.map(returnOf));
  const keys = new Set(evidence.flatMap(({ key }) => key ?? []));
  const names = values.filter((value) => typeof value === 'string').map((value) => JSON.stringify(value));
  const isRelated = ({ key, input }: Operation): boolean =>
    (key !== undefined && keys.has(key)) || names.some((name) => JSON.stringify(input).includes(name));
  const load = operations.filter(({ phase, calledAt }) => phase !== 'final' && calledAt <= end);
  // A step of a flow cannot run without those before it.
  const isProof = (operation: Operation): boolean =>
    evidence.includes(operation) || (stepInputOf(operation) !== undefined && keys.has(operation.key ?? ''));
  return {
    proof: load.filter(isProof),
    related: load.filter((operation) => !isProof(operation) && isRelated(operation)),
  };
}

/** The proof, the related operations since it began, which include the cause of a race, and `size` more before those. */
function withContext({ proof, related }: Occurrence, size: number): readonly Operation[] {
  const earlier = related.filter((operation) => returnOf(operation) < startOf(proof));
  const dropped = earlier.slice(0, Math.max(0, earlier.length - Math.max(size, proof.length === 0 ? 1 : 0)));
  return [...proof, ...related.filter((operation) => !dropped.includes(operation))];
}

const startOf = (operations: readonly Operation[]): Nanos => Math.min(...operations.map(({ calledAt }) => calledAt));

const returnOf = ({ calledAt, returnedAt = calledAt }: Operation): Nanos => returnedAt;

/** When the last of the operations has returned, and the faults that were active by then have ended. */
function endOfAll({ schedule, script }: SeededScript, operations: readonly Operation[]): Nanos {
  const returned = 1 + Math.max(...operations.map(returnOf));
  return Math.min(script.duration, Math.max(returned, ...schedule.filter(({ at }) => at < returned).map(endOf)));
}

/** The `kept` operations with the faults that overlap with them, moved up to just after the `opening` operations. */
function excerptOf(whole: SeededScript, kept: readonly Operation[], opening: number): SeededScript {
  const { schedule: all, script } = endedAt(whole, endOfAll(whole, kept));
  const schedule = all.filter((fault) => endOf(fault) >= startOf(kept));
  const rest = script.operations.filter((_, index) => index >= opening && kept.some((other) => other.index === index));
  const idle = Math.max(0, Math.min(script.duration, ...[...schedule, ...rest].map(({ at }) => at)) - excerptStart);
  const earlier = <T extends { readonly at: Nanos }>(step: T): T => ({ ...step, at: step.at - idle });
  const operations = [...script.operations.slice(0, opening), ...rest.map(earlier)];
  return {
    ...whole,
    schedule: schedule.map(earlier),
    script: { ...script, duration: script.duration - idle, operations },
  };
}

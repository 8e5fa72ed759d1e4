/** Derives a test's outcome, and the reason for it, from its runs. A search gets its outcome from `trials/results.ts`. */

import {
  type KnownViolation,
  type RunError,
  type RunId,
  type RunResult,
  runName,
  type Verified,
  whyInconclusive,
} from '../../core/model/finding.ts';
import { firstUnaccepted } from '../../core/test/known.ts';
import { type Failure, type Outcome, outcomes } from '../../core/test/outcome.ts';
import { isPaired, type Test, variantOf } from '../../core/test/test.ts';
import { defined } from '../../core/util/defined.ts';
import { groupsOf } from '../../core/util/groups.ts';

/** What affects the outcome besides the runs. */
export interface Circumstances {
  readonly error?: RunError;
  readonly interrupted: boolean;
  /** Why runs of another shard are missing. */
  readonly missing?: string;
  /** Each seed was run several times. */
  readonly repeated?: boolean;
  /** One run on its own, such as a replay. Its result counts and its signal does not. */
  readonly single?: boolean;
  readonly known?: readonly KnownViolation[] | undefined;
}

export interface Conclusion {
  readonly outcome: Outcome;
  readonly failure?: Failure;
  readonly because: string;
  /** The run that `because` refers to. */
  readonly run?: RunId & Pick<RunResult, 'schedule'>;
}

type Runs = Pick<Verified, 'tried' | 'failed' | 'inconclusive' | 'alarmed'>;

/** The outcome of a test that must pass. */
export const conclude = (test: Test, runs: Runs, circumstances: Circumstances): Conclusion =>
  worstOf([...problems(test, runs, circumstances)]) ?? {
    outcome: 'PASS',
    because: passReason(test, runs, circumstances),
  };

/** A violation is worse than any other failure. Of equally bad conclusions, the first is returned. */
export function worstOf(conclusions: readonly Conclusion[]): Conclusion | undefined {
  const rankOf = ({ outcome, failure }: Conclusion): number =>
    2 * outcomes.indexOf(outcome) + (failure === 'violation' ? 0 : 1);
  return conclusions.toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

/** The run that `conclude` would cite, or undefined if the test passes. */
export const suspectOf = (runs: Runs, known?: readonly KnownViolation[]): RunResult | undefined =>
  firstUnaccepted(runs.failed, known) ?? runs.alarmed[0] ?? blockingRuns(runs)[0];

/** Whether only runs that prove nothing keep the test from passing, so that more seeds could decide it. */
export const lacksEvidence = (runs: Runs): boolean => {
  const suspect = suspectOf(runs);
  return suspect?.valid === 'unknown' && suspect.vacuous !== undefined;
};

/** The inconclusive runs that prevent a pass. Runs that merely prove nothing do so only if they are the majority. */
function blockingRuns({ inconclusive, tried }: Runs): readonly RunResult[] {
  const unreliable = inconclusive.filter(({ vacuous }) => vacuous === undefined);
  return unreliable.length === 0 && 2 * inconclusive.length > tried ? inconclusive : unreliable;
}

export const idOf = (test: Test, { seed, schedule }: RunResult): NonNullable<Conclusion['run']> => ({
  variant: variantOf(test),
  seed,
  ...defined({ schedule }),
});

export const outcomeOfError = ({ isStall, isUnsimulated }: RunError): Outcome =>
  isStall || isUnsimulated ? 'INCONCLUSIVE' : 'ERROR';

function* problems(test: Test, runs: Runs, circumstances: Circumstances): Iterable<Conclusion> {
  const { tried, failed, alarmed } = runs;
  const { error, interrupted, missing, single = false } = circumstances;
  const seedsOf = (all: readonly RunResult[], first: RunResult): string =>
    tried === 1
      ? `on seed ${runName(first)}`
      : `on ${all.length} of ${countOf(tried, circumstances)} (first: ${runName(first)})`;
  if (error !== undefined) {
    yield { outcome: outcomeOfError(error), because: error.message, ...defined({ run: error.run }) };
  }
  const failure = firstUnaccepted(failed, circumstances.known);
  if (failure !== undefined) {
    const parts = anomalyGroups(failure, failed).map(
      ({ names, runs: own }) => `with ${names.join(', ')} ${seedsOf(own, own[0] ?? failure)}`,
    );
    const because = `${subjectOf(test)}failed ${parts.join(', and ') || seedsOf(failed, failure)}`;
    yield { outcome: 'FAIL', failure: 'violation', because, run: idOf(test, failure) };
  }
  const [alarm] = alarmed;
  if (alarm !== undefined && !single) {
    const because = `the signal "${test.signal?.name}" fired in the fixed variant ${seedsOf(alarmed, alarm)}: ${alarm.signal?.because}`;
    yield { outcome: 'FAIL', failure: 'false-alarm', because, run: idOf(test, alarm) };
  }
  if (interrupted) yield { outcome: 'INCONCLUSIVE', because: 'interrupted before all seeds were tried' };
  if (missing !== undefined) yield { outcome: 'INCONCLUSIVE', because: `not all seeds were tried: ${missing}` };
  // A run of the search that gave up may have met a rare bug, so other seeds do not outvote it.
  const blocking = test.scenario?.steps?.hasEpisodes ? runs.inconclusive : blockingRuns(runs);
  const [inconclusive] = blocking;
  if (inconclusive !== undefined) {
    const subject = isPaired(test) ? `${subjectOf(test)}was ` : '';
    const because = `${subject}inconclusive ${seedsOf(blocking, inconclusive)}: ${whyInconclusive(inconclusive)}`;
    yield { outcome: 'INCONCLUSIVE', because, run: idOf(test, inconclusive) };
  }
}

function passReason(test: Test, { tried, inconclusive }: Runs, circumstances: Circumstances): string {
  if (tried === 0) return `${subjectOf(test)}was not run`;
  const [first] = inconclusive;
  const rest = first === undefined ? '' : ` (${inconclusive.length} more inconclusive: ${whyInconclusive(first)})`;
  return `${subjectOf(test)}passed on ${countOf(tried - inconclusive.length, circumstances)}${rest}`;
}

/** Starts a sentence about one test of a pair. Those about any other test need no subject. */
const subjectOf = (test: Test): string =>
  test.flaw?.sabotage !== undefined ? 'without sabotage, the test ' : isPaired(test) ? 'the fixed variant ' : '';

export const seedsText = (count: number): string => `${count} ${count === 1 ? 'seed' : 'seeds'}`;

const countOf = (count: number, { repeated }: Circumstances): string =>
  repeated === true && count !== 1 ? `${count} runs` : seedsText(count);

/** Anomalies that occurred in exactly the same runs. */
interface AnomalyGroup {
  readonly names: readonly string[];
  readonly runs: readonly RunResult[];
}

/** Those of the cited run come first. */
function anomalyGroups(cited: RunResult, failed: readonly RunResult[]): AnomalyGroup[] {
  const all = new Set([cited, ...failed].flatMap(({ anomalies }) => anomalies));
  const runsWith = (name: string): RunResult[] => failed.filter(({ anomalies }) => anomalies.includes(name));
  const groups = groupsOf([...all], (name) => runsWith(name).map(runName).join());
  return groups.map((names) => ({ names, runs: runsWith(names[0]) }));
}

/** Lists what the runs of a test on its seeds have against a pass. `search/results.ts` does that for a search. */

import {
  type KnownViolation,
  type RunError,
  type RunResult,
  runName,
  type Verified,
  whyInconclusive,
} from '../../core/model/finding.ts';
import { blockingRuns } from '../../core/test/concerns.ts';
import { firstUnaccepted } from '../../core/test/known.ts';
import type { Concern } from '../../core/test/outcome.ts';
import type { Test } from '../../core/test/test.ts';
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
  /** One run on its own, such as a replay. */
  readonly single?: boolean;
  readonly known?: readonly KnownViolation[] | undefined;
  /** Starts a sentence about the test, if a reader must tell it from another. */
  readonly subject?: string;
}

type Runs = Pick<Verified, 'tried' | 'failed' | 'inconclusive'>;

/** The run that the outcome would cite, or undefined if the test passes. */
export const suspectOf = (runs: Runs, known?: readonly KnownViolation[]): RunResult | undefined =>
  firstUnaccepted(runs.failed, known) ?? blockingRuns(runs)[0];

/** Whether only runs that prove nothing keep the test from passing, so that more seeds could decide it. */
export const lacksEvidence = (runs: Runs): boolean => {
  const suspect = suspectOf(runs);
  return suspect?.valid === 'unknown' && suspect.vacuous !== undefined;
};

export const idOf = (
  { label }: Test,
  { seed, schedule }: Pick<RunResult, 'seed' | 'schedule'>,
): NonNullable<Concern['run']> => ({
  seed,
  ...defined({ label, schedule }),
});

/** Says on which seeds something has happened. @param first the run to name */
export const onSeeds = (
  count: number,
  first: RunResult,
  tried: number,
  circumstances: Pick<Circumstances, 'repeated'>,
): string =>
  tried === 1
    ? `on seed ${runName(first)}`
    : `on ${count} of ${countOf(tried, circumstances)} (first: ${runName(first)})`;

export const kindOfError = ({ isStall, isUnsimulated }: RunError): Concern['kind'] =>
  isStall || isUnsimulated ? 'no-evidence' : 'aborted';

export function* concernsOfSeeds(test: Test, runs: Runs, circumstances: Circumstances): Iterable<Concern> {
  const { tried, failed } = runs;
  const { error, interrupted, missing, subject = '' } = circumstances;
  const seedsOf = (all: readonly RunResult[], first: RunResult): string =>
    onSeeds(all.length, first, tried, circumstances);
  if (error !== undefined) {
    yield { kind: kindOfError(error), because: error.message, ...defined({ run: error.run }) };
  }
  const failure = firstUnaccepted(failed, circumstances.known);
  if (failure !== undefined) {
    const parts = anomalyGroups(failure, failed).map(
      ({ names, runs: own }) => `with ${names.join(', ')} ${seedsOf(own, own[0] ?? failure)}`,
    );
    const because = `${subject}failed ${parts.join(', and ') || seedsOf(failed, failure)}`;
    yield { kind: 'violation', because, run: idOf(test, failure) };
  }
  if (interrupted) yield { kind: 'no-evidence', because: 'interrupted before all seeds were tried' };
  if (missing !== undefined) yield { kind: 'no-evidence', because: `not all seeds were tried: ${missing}` };
  const blocking = blockingRuns(runs, test.scenario?.steps?.hasEpisodes);
  const [inconclusive] = blocking;
  if (inconclusive !== undefined) {
    const because = `${subject && `${subject}was `}inconclusive ${seedsOf(blocking, inconclusive)}: ${whyInconclusive(inconclusive)}`;
    yield { kind: 'no-evidence', because, run: idOf(test, inconclusive) };
  }
}

export function describePass({ tried, inconclusive }: Runs, circumstances: Circumstances): string {
  const { subject = '' } = circumstances;
  if (tried === 0) return `${subject}was not run`;
  const [first] = inconclusive;
  const rest = first === undefined ? '' : ` (${inconclusive.length} more inconclusive: ${whyInconclusive(first)})`;
  return `${subject}passed on ${countOf(tried - inconclusive.length, circumstances)}${rest}`;
}

export const seedsText = (count: number): string => `${count} ${count === 1 ? 'seed' : 'seeds'}`;

const countOf = (count: number, { repeated }: Pick<Circumstances, 'repeated'>): string =>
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

/**
 * Derives a flaw's status, and the reason for it, from its runs. Every command gets its statuses from here.
 *
 * A signal that fires in the fixed variant gives `not-reproduced` rather than `regressed`: no guarantee was violated, but the alert
 * cannot tell a healthy system from a broken one.
 */

import {
  type FindingStatus,
  type FixedRuns,
  type RunId,
  type RunResult,
  runName,
  worstStatus,
} from '../../core/model/finding.ts';
import { type Flaw, isExpected, type Sabotage } from '../../core/model/target.ts';
import { abstentionsOf } from '../../core/model/verdict.ts';
import { defined } from '../../core/util/defined.ts';
import { isControl } from '../../run/run-config.ts';
import { sabotageText } from '../../run/sabotage.ts';

/** What is known about a flaw after its runs. */
export interface Evidence extends Pick<FixedRuns, 'convicted' | 'unknown' | 'alarmed'> {
  /** The most informative run of the buggy variant (`bestOf`). Absent if that variant was not run. */
  readonly flawed?: RunResult;
  readonly flawedTried: number;
  readonly fixedTried: number;
  /** The message of the first unexpected error. */
  readonly crashed?: string;
  readonly crashedIn?: RunId;
  readonly interrupted: boolean;
  /** Why runs of another shard are missing. */
  readonly missing?: string;
  /** The runs used the pattern's own faults and load. Others are not guaranteed to trigger the flaw. */
  readonly asPlanned: boolean;
  /** Each seed was run several times. */
  readonly repeated?: boolean;
  /** One run on its own, such as a replay. Its result counts and its signal does not. */
  readonly single?: boolean;
}

export interface Conclusion {
  readonly status: FindingStatus;
  readonly because: string;
  /** The run that `because` refers to. */
  readonly run?: RunId & Pick<RunResult, 'bred'>;
}

/** The worst status that applies. If several reasons have that status, the first one is given. */
export function conclude(flaw: Flaw, evidence: Evidence): Conclusion {
  const all = [...problems(flaw, evidence)];
  const status = worstStatus(all.map((problem) => problem.status));
  return all.find((problem) => problem.status === status) ?? { status, because: passReason(flaw, evidence) };
}

/** The run of the fixed variant that `conclude` would cite, or undefined if that variant passes. */
export const suspectOf = ({ convicted, alarmed, unknown, tried }: FixedRuns): RunResult | undefined =>
  convicted[0] ?? alarmed[0] ?? blockingRuns(unknown, tried)[0];

/** Whether only runs that prove nothing keep the fixed variant from passing, so that more seeds could decide it. */
export const lacksEvidence = (runs: FixedRuns): boolean => {
  const suspect = suspectOf(runs);
  return suspect?.valid === 'unknown' && suspect.vacuous !== undefined;
};

/** The inconclusive runs that prevent a pass. Runs that merely prove nothing do so only if they are the majority. */
function blockingRuns(inconclusive: readonly RunResult[], tried: number): readonly RunResult[] {
  const unreliable = inconclusive.filter(({ vacuous }) => vacuous === undefined);
  return unreliable.length === 0 && 2 * inconclusive.length > tried ? inconclusive : unreliable;
}

const idOf = (variant: RunId['variant'], { seed, bred }: RunResult) => ({ variant, seed, ...defined({ bred }) });

function* problems(flaw: Flaw, evidence: Evidence): Iterable<Conclusion> {
  const { flawed, fixedTried, convicted: failed, alarmed, crashed, interrupted, missing } = evidence;
  const seedsOf = (runs: readonly RunResult[], first: RunResult): string =>
    fixedTried === 1
      ? `on seed ${runName(first)}`
      : `on ${runs.length} of ${countOf(fixedTried, evidence)} (first: ${runName(first)})`;
  if (crashed !== undefined) yield { status: 'crashed', because: crashed, ...defined({ run: evidence.crashedIn }) };
  const [failure] = failed;
  if (failure !== undefined) {
    const because = `${subjectOf(flaw)}failed with ${failure.anomalies.join(', ')} ${seedsOf(failed, failure)}`;
    yield { status: 'regressed', because, run: idOf('fixed', failure) };
  }
  // After an interruption, the seeds that were not tried might have triggered the flaw.
  const missed = flawed === undefined || interrupted ? undefined : whyNotReproduced(flaw, flawed, evidence);
  if (flawed !== undefined && missed !== undefined) yield { ...missed, run: idOf('flawed', flawed) };
  const [alarm] = alarmed;
  if (alarm !== undefined && evidence.single !== true) {
    const because = `the signal "${flaw.signal?.name}" fired in the fixed variant ${seedsOf(alarmed, alarm)}: ${alarm.signal?.because}`;
    yield { status: 'not-reproduced', because, run: idOf('fixed', alarm) };
  }
  if (interrupted) yield { status: 'unknown', because: 'interrupted before all seeds were tried' };
  if (missing !== undefined) yield { status: 'unknown', because: `not all seeds were tried: ${missing}` };
  const blocking = blockingRuns(evidence.unknown, fixedTried);
  const [inconclusive] = blocking;
  if (inconclusive !== undefined) {
    const subject = isControl(flaw) ? '' : `${subjectOf(flaw)}was `;
    const because = `${subject}inconclusive ${seedsOf(blocking, inconclusive)}: ${whyInconclusive(inconclusive)}`;
    yield { status: 'unknown', because, run: idOf('fixed', inconclusive) };
  }
}

function whyNotReproduced(flaw: Flaw, run: RunResult, evidence: Evidence): Conclusion | undefined {
  const { flawedTried, asPlanned, single = false } = evidence;
  if (flaw.sabotage !== undefined) return whyNotDetected(flaw.sabotage, run, flawedTried);
  const kind = classify(run, flaw);
  if (kind === 'found' || (kind === 'silent' && single)) return undefined;
  const [expected, found, tried] = [flaw.expect.join(' or '), run.anomalies.join(', '), seeds(flawedTried)];
  if (kind === 'silent') {
    const because = `the buggy variant failed with ${found}, but the signal "${flaw.signal?.name}" did not fire (${tried} tried)`;
    return { status: 'not-reproduced', because };
  }
  const status = asPlanned && !(single && run.valid === 'unknown') ? 'not-reproduced' : 'unknown';
  const custom = asPlanned ? '' : '; custom faults or load may not trigger the bug';
  if (kind === 'other') {
    return {
      status,
      because: `the buggy variant failed with ${found} instead of ${expected} (${tried} tried)${custom}`,
    };
  }
  const last = run.valid === 'unknown' ? `; the last run was inconclusive: ${whyInconclusive(run)}` : '';
  return { status, because: `the buggy variant did not fail with ${expected} on ${tried}${custom}${last}` };
}

function whyNotDetected(sabotage: Sabotage, run: RunResult, tried: number): Conclusion | undefined {
  if (run.valid === 'invalid') return undefined;
  const { sabotaged: count = 0 } = run;
  if (count === 0) return { status: 'unknown', because: `not tried: ${requirements[sabotage]}` };
  const what = sabotageText(sabotage, count);
  return run.valid === 'unknown'
    ? { status: 'unknown', because: `the last run, with ${what}, was inconclusive: ${whyInconclusive(run)}` }
    : { status: 'not-reproduced', because: `no checker detected ${what} (the last of ${seeds(tried)} tried)` };
}

/** What a workload lacks if no operation could be sabotaged. */
const requirements: Readonly<Record<Sabotage, string>> = {
  'stale-read': 'this needs a `read` effect that is repeated with the same key and input and returns changing results',
  'lost-write':
    'this needs a `write` in the `effects` of the workload, or one whose result is null, true or its own input',
  'double-write': 'this needs a `write` effect that succeeds when it is sent again',
};

/** Classifies a failing run of the buggy variant as in `Searched`. Undefined if the run did not fail. */
export function classify(run: RunResult, flaw: Flaw): 'found' | 'silent' | 'other' | undefined {
  if (run.valid !== 'invalid') return undefined;
  if (!run.anomalies.some((name) => isExpected(flaw, name))) return 'other';
  // A run that stopped at its first violation may have been too short for the signal.
  const isSilent = flaw.signal !== undefined && run.signal === undefined && run.stoppedAt === undefined;
  return isSilent ? 'silent' : 'found';
}

const whyInconclusive = ({ doubts, verdicts, vacuous }: RunResult): string =>
  vacuous ??
  doubts[0] ??
  verdicts.find(({ valid }) => valid === 'unknown')?.summary ??
  abstentionsOf(verdicts)[0] ??
  'no reason was recorded';

function passReason(flaw: Flaw, evidence: Evidence): string {
  const { flawed, fixedTried, unknown } = evidence;
  if (flaw.sabotage !== undefined && flawed !== undefined) return detection(flaw.sabotage, flawed);
  const [first] = unknown;
  const rest = first === undefined ? '' : ` (${unknown.length} more inconclusive: ${whyInconclusive(first)})`;
  const result =
    fixedTried === 0 ? 'was not run' : `passed on ${countOf(fixedTried - unknown.length, evidence)}${rest}`;
  const fixed = `${subjectOf(flaw)}${result}`;
  if (isControl(flaw) || flaw.sabotage !== undefined) return fixed;
  if (flawed === undefined) return `${fixed}; the buggy variant was not run`;
  return `the buggy variant failed with ${flawed.anomalies.join(', ')} on seed ${runName(flawed)}; ${fixed}`;
}

function detection(sabotage: Sabotage, run: RunResult): string {
  const checkers = run.verdicts.filter(({ valid }) => valid === 'invalid').map(({ checker }) => checker);
  const what = sabotageText(sabotage, run.sabotaged ?? 0);
  return `${checkers.join(' and ')} detected ${what}: ${run.anomalies.join(', ')} on seed ${runName(run)}`;
}

/** Starts a sentence about the fixed variant. A control has no variants, so its sentences have no subject. */
const subjectOf = (flaw: Flaw): string =>
  flaw.sabotage !== undefined ? 'without sabotage, the test ' : isControl(flaw) ? '' : 'the fixed variant ';

const seeds = (count: number): string => `${count} ${count === 1 ? 'seed' : 'seeds'}`;

const countOf = (count: number, { repeated }: Evidence): string => (repeated === true ? `${count} runs` : seeds(count));

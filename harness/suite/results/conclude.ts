/**
 * What the runs of two variants come to: one status and one sentence. Pure, so that every status can be tested without
 * running anything.
 *
 * A signal that fires in the healthy variant makes the pattern not-reproduced, and not regressed: what was
 * guaranteed held, but the document's detection line did not tell the ill from the healthy.
 */

import { type FindingStatus, type RunResult, runName, worstStatus } from '../../core/model/finding.ts';
import { type Flaw, isExpected, type Sabotage } from '../../core/model/target.ts';
import { abstentionsOf } from '../../core/model/verdict.ts';
import { isControl } from '../../run/run-config.ts';
import { liesText } from '../../run/sabotage.ts';

/** What is known of one flaw when its runs are done. */
export interface Evidence {
  /** The flawed run that says most: convicted with a signal, else convicted, else the last. Absent where it was not run. */
  readonly flawed?: RunResult;
  readonly flawedTried: number;
  readonly fixedTried: number;
  /** Fixed runs that were convicted, could not be judged, or set the signal off. */
  readonly convicted: readonly RunResult[];
  readonly unknown: readonly RunResult[];
  readonly alarmed: readonly RunResult[];
  /** What broke, as a sentence. */
  readonly crashed?: string;
  readonly interrupted: boolean;
  /** Why runs are lacking that another machine was to do. */
  readonly missing?: string;
  /** Under the pattern's own faults and load. Under others nobody promised that the flaw shows. */
  readonly asPlanned: boolean;
  /** Runs share seeds. */
  readonly repeated?: boolean;
}

export interface Conclusion {
  readonly status: FindingStatus;
  readonly because: string;
}

/** The worst that can be said, with its reason; among equals the first in the order of the script. */
export function conclude(flaw: Flaw, evidence: Evidence): Conclusion {
  const all = [...reasons(flaw, evidence)];
  const status = worstStatus(all.map((reason) => reason.status));
  return all.find((reason) => reason.status === status) ?? { status, because: praise(flaw, evidence) };
}

function* reasons(flaw: Flaw, evidence: Evidence): Iterable<Conclusion> {
  const { flawed, flawedTried, fixedTried, convicted, unknown, alarmed, crashed, interrupted, missing, asPlanned } =
    evidence;
  const tried = evidence.repeated === true ? `${fixedTried} runs` : seeds(fixedTried);
  if (crashed !== undefined) yield { status: 'crashed', because: crashed };
  const [first] = convicted;
  if (first !== undefined) {
    const where = `on ${convicted.length} of ${tried}, first ${runName(first)}`;
    yield { status: 'regressed', because: `${fixedOf(flaw)} was convicted of ${first.anomalies.join(', ')} ${where}` };
  }
  // The seeds that were not tried might have shown it.
  if (flawed !== undefined && !interrupted) yield* reasonsOf(flaw, flawed, flawedTried, asPlanned);
  const [alarm] = alarmed;
  if (alarm !== undefined) {
    const where = `on ${alarmed.length} of ${tried}, first ${runName(alarm)}: ${alarm.signal?.because}`;
    yield {
      status: 'not-reproduced',
      because: `the signal "${flaw.signal?.name}" fired in the fixed variant too, ${where}`,
    };
  }
  if (interrupted) yield { status: 'unknown', because: 'interrupted before all seeds were tried' };
  if (missing !== undefined) yield { status: 'unknown', because: `not all seeds were tried: ${missing}` };
  const vacuous = unknown.filter(isVacuous);
  const unsure = unknown.filter((run) => !isVacuous(run));
  // Runs that prove nothing take nothing from the others, as long as these are the most.
  const doubtful = unsure.length === 0 && 2 * vacuous.length > fixedTried ? vacuous : unsure;
  const [doubt] = doubtful;
  if (doubt !== undefined) {
    const where = `on ${doubtful.length} of ${tried}, first ${runName(doubt)}`;
    yield { status: 'unknown', because: `${fixedOf(flaw)} could not be judged ${where}: ${doubtOf(doubt)}` };
  }
}

const isVacuous = ({ vacuous }: RunResult): boolean => vacuous !== undefined;

function* reasonsOf(flaw: Flaw, flawed: RunResult, tried: number, asPlanned: boolean): Iterable<Conclusion> {
  if (flaw.sabotage !== undefined) {
    yield* unnoticed(flaw.sabotage, flawed, tried);
    return;
  }
  const expected = flaw.expect.join(' or ');
  const status = asPlanned ? 'not-reproduced' : 'unknown';
  const where = asPlanned ? '' : ", under other faults or another load than the pattern's own";
  switch (classify(flawed, flaw)) {
    case 'found':
      return;
    case 'silent':
      yield {
        status: 'not-reproduced',
        because: `the flawed variant was convicted of ${flawed.anomalies.join(', ')}, but the signal "${flaw.signal?.name}" stayed silent (${seeds(tried)} tried)`,
      };
      return;
    case 'other':
      yield {
        status,
        because: `the flawed variant was convicted of ${flawed.anomalies.join(', ')}, not of ${expected} (${seeds(tried)} tried)${where}`,
      };
      return;
    case undefined: {
      const doubt = flawed.valid === 'unknown' ? `; the last run could not be judged: ${doubtOf(flawed)}` : '';
      yield {
        status,
        because: `the flawed variant was not convicted of ${expected} in ${seeds(tried)}${where}${doubt}`,
      };
    }
  }
}

function* unnoticed(sabotage: Sabotage, flawed: RunResult, tried: number): Iterable<Conclusion> {
  if (flawed.valid === 'invalid') return;
  const { sabotaged: count = 0 } = flawed;
  const told = liesText(sabotage, count);
  if (count === 0) yield { status: 'unknown', because: 'not tried: in this workload no client can lie so' };
  else if (flawed.valid === 'unknown')
    yield { status: 'unknown', because: `the last run, with ${told}, could not be judged: ${doubtOf(flawed)}` };
  else yield { status: 'not-reproduced', because: `nobody noticed ${told} (the last of ${seeds(tried)} tried)` };
}

/** What a run of the flawed variant is worth to the search. */
export function classify(run: RunResult, flaw: Flaw): 'found' | 'silent' | 'other' | undefined {
  if (run.valid !== 'invalid') return undefined;
  if (!run.anomalies.some((name) => isExpected(flaw, name))) return 'other';
  // A run that was ended at its conviction may have been too short for the signal.
  const isSilent = flaw.signal !== undefined && run.signal === undefined && run.stoppedAt === undefined;
  return isSilent ? 'silent' : 'found';
}

/** Why a run is neither valid nor invalid. */
export const doubtOf = ({ doubts, verdicts, vacuous }: RunResult): string =>
  vacuous ??
  doubts[0] ??
  verdicts.find(({ valid }) => valid === 'unknown')?.summary ??
  abstentionsOf(verdicts)[0] ??
  'no reason was kept';

function praise(flaw: Flaw, { flawed, fixedTried, unknown, repeated }: Evidence): string {
  const [first] = unknown;
  const rest = first === undefined ? '' : ` (${unknown.length} more prove nothing: ${doubtOf(first)})`;
  const acquitted =
    fixedTried === 0
      ? `${fixedOf(flaw)} was not run`
      : `${fixedOf(flaw)} was acquitted ${repeated === true ? `in ${fixedTried - unknown.length} runs` : `on ${seeds(fixedTried - unknown.length)}`}${rest}`;
  if (isControl(flaw)) return acquitted;
  if (flaw.sabotage !== undefined && flawed !== undefined) return noticed(flaw.sabotage, flawed);
  if (flawed === undefined) return `${acquitted}; the flawed variant was not run`;
  return `without this prevention ${flawed.anomalies.join(', ')} at seed ${runName(flawed)}; ${acquitted}`;
}

function noticed(sabotage: Sabotage, run: RunResult): string {
  const by = run.verdicts.filter(({ valid }) => valid === 'invalid').map(({ checker }) => checker);
  const what = liesText(sabotage, run.sabotaged ?? 0);
  return `${by.join(' and ')} noticed ${what}: ${run.anomalies.join(', ')} at seed ${runName(run)}`;
}

/** Where nothing is taken away, nothing was fixed. */
const fixedOf = (flaw: Flaw): string =>
  flaw.sabotage === undefined ? (isControl(flaw) ? 'it' : 'the fixed variant') : 'it, with honest clients,';

const seeds = (count: number): string => `${count} ${count === 1 ? 'seed' : 'seeds'}`;

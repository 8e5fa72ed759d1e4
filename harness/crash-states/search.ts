/** Tries the states of a recording, and follows each failure up: to its cause, and then to a real file system. */

import { OutOfTime } from '../applications/points/budget.ts';
import type { Account } from '../applications/points/report/account.ts';
import { skipped, type Tried } from '../applications/points/run.ts';
import { counted } from '../core/measure/format.ts';
import type { Nanos } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import type { Concern } from '../core/test/decide.ts';
import { isKnown } from '../core/test/known.ts';
import { type PointResult, suspicionNote } from '../core/test/points.ts';
import { asserted, lastItem } from '../core/util/asserted.ts';
import { groupsOf } from '../core/util/groups.ts';
import { type Cause, causeOfFullDisk, createCauseSearch, earlyAnswer, killsAround } from './cause.ts';
import { checkState } from './check.ts';
import { type Confirmation, confirm } from './confirm.ts';
import { reportReal } from './findings.ts';
import { unreported } from './observations.ts';
import { type CrashState, isCrashState, type State } from './plan.ts';
import { fillForReal, NoFileSystem, type RealTry } from './real.ts';
import { isInFirstStart, type Recording } from './recording.ts';
import { type Failure, fullTimeout, type StoreRun, shortTimeout } from './session.ts';
import { type Sites, sitesOf } from './sites.ts';

/** Runs the work that follows a failure, and shows the text meanwhile. */
export type FollowUp = <Result>(text: string, work: () => Promise<Result>) => Promise<Result>;

/** A failure that is no finding. */
interface Remark {
  readonly kind: 'suspicion' | 'refuted' | 'first-start' | 'refusal';
  readonly point: string;
  readonly because: string;
  /** The name of its anomaly. */
  readonly name: string;
  readonly cause?: string;
  /** The suspicion could not be tried on a real file system, so nothing speaks against it. */
  readonly isUntried?: boolean;
}

/** An anomaly of a try, or of any run that followed up on it. */
interface Sighting {
  readonly anomaly: Anomaly;
  /** The cause of the try's failure, if the search has found it. */
  readonly cause: string | undefined;
}

const openings: Record<Remark['kind'], string> = {
  suspicion: 'Suspicion:',
  refuted: 'Note: this failed in the model of disks, but on neither ext4 nor XFS.',
  'first-start':
    'Note: a crash in the very first start, when there is no data to lose, leaves a folder that does not open.',
  refusal: 'Note: the store refuses a half-written file, as it may without `repairsTornWrites`.',
};

/** How many states with the same cause, kind of crash and anomaly are repeated on a real file system. */
const maxConfirmations = 2;
const passed: Tried = { holds: true, outcome: 'PASS' };

export class DiskSearch {
  readonly #findings: Anomaly[] = [];
  readonly #sightings: Sighting[] = [];
  readonly #run: StoreRun;
  readonly #recording: Recording;
  readonly #followUp: FollowUp;
  readonly #sites: Sites;
  readonly #findCause: ReturnType<typeof createCauseSearch>;
  readonly #remarks: Remark[] = [];
  /** The repeats on a real file system that confirmed nothing, by cause, kind of crash and anomaly. */
  readonly #confirmations = new Map<string, Confirmation[]>();
  /** The failed states that took the result of a similar one. */
  #unrepeated = 0;
  /** The failure that is being followed up. */
  #open: Remark | undefined;
  /** The cause of the current try's failure. */
  #cause: string | undefined;
  #whyNoFullDisk: string | undefined;

  constructor(run: StoreRun, recording: Recording, followUp: FollowUp) {
    this.#run = run;
    this.#recording = recording;
    this.#followUp = followUp;
    this.#sites = sitesOf(recording.trace);
    this.#findCause = createCauseSearch(run, recording, this.#sites);
  }

  /**
   * Tries one state of a point. An unconfirmed failure passes here, so that the point's other states are still tried.
   * `withSuspicion` corrects the point's result afterwards.
   */
  async try(point: string, state: State): Promise<Tried> {
    this.#cause = undefined;
    try {
      const tried = await (isCrashState(state) ? this.#tryCrash(point, state) : this.#tryFullDisk(point, state));
      this.#open = undefined;
      return tried;
    } finally {
      for (const anomaly of this.#run.observations.takeAnomalies())
        this.#sightings.push({ anomaly, cause: this.#cause });
    }
  }

  /** Whether the test fails, whatever else is found. */
  hasNewFinding = (): boolean => this.#findings.some((finding) => !isKnown(finding, this.#run.known));

  /**
   * Returns a concern for each anomaly that neither a finding nor a remark reports.
   *
   * @param learned the anomalies from before the first try
   */
  unreportedAnomalies(learned: readonly Anomaly[]): Concern[] {
    if (this.hasNewFinding()) return [];
    const reported = this.#sightings.filter(({ anomaly, cause }) => this.#isReported(cause, anomaly.name));
    const names = new Set([...this.#findings, ...reported.map(({ anomaly }) => anomaly)].map(({ name }) => name));
    const remarks = this.#remarks.concat(this.#open ?? []);
    const ofTries = this.#sightings
      .filter(({ anomaly }) => !names.has(anomaly.name) && !remarks.some(({ name }) => name === anomaly.name))
      .map(({ anomaly, cause }) => {
        // It may be another symptom of a failure that is itself not confirmed.
        const isSymptom = remarks.some(
          (remark) => remark.cause === cause && (cause !== undefined || remark === this.#open),
        );
        return { name: anomaly.name, concern: unreported(isSymptom ? 'suspicion' : 'wrong-answer', anomaly) };
      });
    return [
      ...learned.filter(({ name }) => !names.has(name)).map((anomaly) => unreported('wrong-answer', anomaly)),
      ...groupsOf(ofTries, ({ name, concern }) => `${name} ${concern.kind}`).map(([{ concern }]) => concern),
    ];
  }

  /**
   * Corrects the result of a point with an unconfirmed failure: it is inconclusive, or fails if another point has
   * confirmed the same cause.
   */
  withSuspicion(result: PointResult): PointResult {
    if (result.outcome === 'FAIL') return result;
    const suspicion = this.#remarks.find(({ kind, point }) => kind === 'suspicion' && point === result.id);
    // The budget often ends amid one more failure of a known cause, which must not change the exit code.
    if (suspicion === undefined) return this.#open?.point === result.id ? { ...result, outcome: 'SKIPPED' } : result;
    const { cause, name, because } = suspicion;
    if (cause !== undefined && this.#isReported(cause, name))
      return { ...result, outcome: 'FAIL', because: sameCauseAs(cause) };
    return { ...result, outcome: 'INCONCLUSIVE', because: this.#run.controls.mask(because) };
  }

  account(): Account {
    const { mask } = this.#run.controls;
    const { trace, history } = this.#recording;
    const unexplained = this.#remarks
      .concat(this.#open ?? [])
      .filter(({ cause, name }) => !this.#isReported(cause, name));
    const remarks = groupsOf(unexplained, ({ kind, cause, name }) => `${kind} ${cause} ${name}`).map(([example]) => ({
      ...example,
      because: mask(example.because),
    }));
    const suspicions = remarks
      .filter(({ kind }) => kind === 'suspicion')
      .map(({ point, because }) => ({ point, because }));
    const fileOperations = trace.operations.filter(({ kind }) => kind !== 'send').length;
    return {
      concerns: remarks
        .filter(({ kind }) => kind === 'suspicion')
        .map((remark) => ({ kind: remark.isUntried ? 'no-evidence' : 'suspicion', because: suspicionNote(remark) })),
      account: [
        `Recorded ${counted(history.operations.length, 'operation')} with ${counted(fileOperations, 'file operation')}.`,
        ...(this.#unrepeated > 0
          ? [
              `Not repeated on a real file system, because similar ones were: ${counted(this.#unrepeated, 'failed state')}.`,
            ]
          : []),
      ],
      notes: [
        ...remarks
          .filter(({ kind }) => kind !== 'suspicion')
          .map(({ kind, because, point }) => `${openings[kind]} ${because} Point ${point}`),
        ...(this.#whyNoFullDisk === undefined ? [] : [`No full disk was tried, because ${this.#whyNoFullDisk}`]),
      ],
      details: { suspicions, fileOperations, maxValueBytes: this.#run.maxSize },
    };
  }

  async #tryCrash(point: string, state: CrashState): Promise<Tried> {
    const { failure, refusal } = await checkState(this.#run, this.#recording, state);
    if (refusal !== undefined) this.#noteRefusal(point, state, refusal);
    return failure === undefined ? passed : this.#explain(point, state, failure);
  }

  async #explain(point: string, state: CrashState, failure: Failure): Promise<Tried> {
    this.#cause = this.#knownCauseOf(failure);
    if (this.#cause !== undefined) return sameCause(this.#cause);
    this.#suspect(point, failure);
    const findCause = () => this.#findCause(state, failure);
    // After a finding with this anomaly, the test can afford to run out of time here.
    const isFamiliar =
      this.hasNewFinding() || this.#findings.some(({ id }) => this.#isReported(id, failure.anomaly.name));
    const cause = await (isFamiliar ? findCause() : this.#followUp('looking for the cause of a failure', findCause));
    this.#cause = cause.name;
    if (this.#isReported(cause.name, failure.anomaly.name)) return sameCause(cause.name);
    // A kill is the easiest to repeat. Of two power losses, a file system may allow only one.
    const simplest = cause.example.crash.kind === 'kill' ? cause.example : state;
    return this.#followUp('repeating a failure on a real file system', () =>
      this.#confirm(point, cause, simplest, failure),
    );
  }

  async #confirm(point: string, found: Cause, state: CrashState, { kind, anomaly }: Failure): Promise<Tried> {
    const cause = found.name;
    const confirmation = await this.#repeat(found, state, anomaly);
    if (confirmation.result === 'confirmed') return this.#report(point, cause, confirmation.real);
    if (kind === 'timed-out') {
      // The store may only be slow. If so, the runs since then have raised the timeout.
      const { failure } = await checkState(this.#run, this.#recording, state);
      if (failure === undefined) return passed;
    }
    const { name, because } = anomaly;
    if (confirmation.result === 'refuted') this.#remarks.push({ kind: 'refuted', point, cause, name, because });
    else
      this.#remarks.push({
        kind: 'suspicion',
        point,
        cause,
        name,
        isUntried: confirmation.result === 'untried',
        because: `${because} It is not confirmed, because ${confirmation.because}.`,
      });
    return passed;
  }

  async #repeat({ name, earliest }: Cause, state: CrashState, anomaly: Anomaly): Promise<Confirmation> {
    const key = `${name} ${state.crash.kind} ${anomaly.name}`;
    const earlier = this.#confirmations.get(key) ?? [];
    if (earlier.length === maxConfirmations) {
      this.#unrepeated++;
      return lastItem(earlier);
    }
    const own = await confirm(this.#run, this.#recording, state);
    if (own.result === 'confirmed') return own;
    this.#confirmations.set(key, [...earlier, own]);
    if (earlier.length > 0 || earliest.moment === state.moment) return own;
    // The operations since the cause may have made a real file system store the data.
    const atCause = await confirm(this.#run, this.#recording, earliest);
    return atCause.result === 'confirmed' ? atCause : own;
  }

  async #tryFullDisk(point: string, state: State): Promise<Tried> {
    const cause = causeOfFullDisk(state.moment, this.#recording, this.#sites);
    const fill = (timeout: Nanos) => fillForReal(this.#run, this.#recording, state, timeout);
    try {
      let real = await fill(shortTimeout(this.#run));
      if (real?.failure !== undefined && !this.#isReported(cause, real.failure.anomaly.name)) {
        const ofKill = await this.#tryKillsAround(point, state, real.failure);
        if (ofKill.outcome === 'FAIL') return ofKill;
        if (real.failure.kind === 'timed-out') {
          this.#suspect(point, real.failure);
          real = await this.#followUp('a state failed; giving it more time', () => fill(fullTimeout(this.#run)));
        }
      }
      if (real === undefined) return skipped('a second run did not reach this write');
      if (real.refusal !== undefined) this.#noteRefusal(point, state, real.refusal);
      return real.failure === undefined ? passed : await this.#report(point, cause, real);
    } catch (error) {
      if (!(error instanceof NoFileSystem)) throw error;
      this.#whyNoFullDisk = error.message;
      return skipped(error.message);
    }
  }

  /** Fails if a kill alone does the same harm as the full disk. */
  async #tryKillsAround(point: string, { moment }: State, { anomaly }: Failure): Promise<Tried> {
    try {
      for (const state of killsAround(moment, this.#recording)) {
        const { failure } = await checkState(this.#run, this.#recording, state);
        if (failure?.anomaly.name === anomaly.name) return await this.#explain(point, state, failure);
      }
    } catch (error) {
      // The full disk was real, so its failure is reported even if no time is left.
      if (!(error instanceof OutOfTime)) throw error;
    }
    return passed;
  }

  async #report(point: string, cause: string, real: RealTry): Promise<Tried> {
    const failure = asserted(real.failure, 'only a failed try is reported');
    const known = this.#isReported(cause, failure.anomaly.name) ? cause : this.#knownCauseOf(failure);
    this.#cause = known ?? cause;
    if (known !== undefined) return sameCause(known);
    const finding = await reportReal(this.#run, real, { id: cause, point });
    this.#findings.push(finding);
    return { holds: true, outcome: 'FAIL', because: finding.because, finding };
  }

  /** Whether a finding covers this cause and anomaly. A known failure covers only anomalies that are known too. */
  #isReported(cause: string | undefined, name: string): boolean {
    const { known } = this.#run;
    return this.#findings.some(
      (finding) => finding.id === cause && (!isKnown(finding, known) || isKnown({ ...finding, name }, known)),
    );
  }

  #knownCauseOf({ anomaly, followsOwnKill }: Failure): string | undefined {
    // Each try kills the store right after an answer.
    const answersEarly = this.#findings.some(({ id, name }) => id === earlyAnswer && name === anomaly.name);
    return followsOwnKill && answersEarly ? earlyAnswer : undefined;
  }

  #suspect(point: string, { anomaly }: Failure): void {
    this.#open = {
      kind: 'suspicion',
      point,
      name: anomaly.name,
      because: `${anomaly.because} The test ended before it was confirmed.`,
    };
  }

  #noteRefusal(point: string, { moment }: Pick<State, 'moment'>, { anomaly }: Failure): void {
    this.#remarks.push({
      kind: isInFirstStart(moment) ? 'first-start' : 'refusal',
      point,
      name: anomaly.name,
      because: anomaly.because,
    });
  }
}

const sameCauseAs = (cause: string): string => `it has the same cause as the finding ${cause}`;

const sameCause = (cause: string): Tried => ({ holds: true, outcome: 'FAIL', because: sameCauseAs(cause) });

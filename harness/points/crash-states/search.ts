/** Tries the states of a recording, and follows each failure up: to its cause, and then to a real file system. */
import { counted } from '../../core/measure/format.ts';
import type { Account } from '../report/account.ts';
import { skipped, type Tried } from '../run.ts';
import { createCauseSearch } from './cause.ts';
import { checkState } from './check.ts';
import { confirm } from './confirm.ts';
import { reportReal } from './findings.ts';
import { type CrashState, isCrashState, type State } from './plan.ts';
import { fillForReal, NoFileSystem, type RealTry } from './real.ts';
import { isInFirstStart, type Recording } from './recording.ts';
import { type Failure, fullPatience, type StoreRun, shortPatience } from './session.ts';
import { type Sites, sitesOf } from './sites.ts';

/** Runs the work that follows a failure, and shows the text meanwhile. */
export type FollowUp = <Result>(text: string, work: () => Promise<Result>) => Promise<Result>;

/** A failure that is no finding. */
interface Remark {
  readonly kind: 'suspicion' | 'refuted' | 'first-start' | 'refusal';
  readonly point: string;
  readonly because: string;
  readonly cause?: string;
}

const openings: Record<Remark['kind'], string> = {
  suspicion: 'Suspicion:',
  refuted: 'Note: this failed in the model of disks, but on neither ext4 nor XFS.',
  'first-start':
    'Note: a crash in the very first start, when there is no data to lose, leaves a folder that does not open.',
  refusal: 'Note: the store refuses a half-written file, as it may without `repairsTornWrites`.',
};

/** For one cause and one kind of crash. */
const maxConfirmations = 2;
const passed: Tried = { holds: true, outcome: 'PASS' };

export class Search {
  /** The IDs of the findings. */
  readonly causes = new Set<string>();
  readonly #run: StoreRun;
  readonly #recording: Recording;
  readonly #followUp: FollowUp;
  readonly #sites: Sites;
  readonly #findCause: ReturnType<typeof createCauseSearch>;
  readonly #remarks = new Map<string, Remark>();
  readonly #causesByExitMessage = new Map<string, string>();
  readonly #confirmations = new Map<string, number>();
  /** The failure that is being followed up. */
  #open: Remark | undefined;
  #whyNoFullDisk: string | undefined;

  constructor(run: StoreRun, recording: Recording, followUp: FollowUp) {
    this.#run = run;
    this.#recording = recording;
    this.#followUp = followUp;
    this.#sites = sitesOf(recording.trace);
    this.#findCause = createCauseSearch(run, recording, this.#sites);
  }

  async try(point: string, state: State): Promise<Tried> {
    const tried = await (isCrashState(state) ? this.#tryCrash(point, state) : this.#tryFullDisk(point, state));
    this.#open = undefined;
    return tried;
  }

  account(): Account {
    const { mask } = this.#run.controls;
    const { trace, history } = this.#recording;
    const remarks = [...this.#remarks.values(), ...(this.#open ? [this.#open] : [])]
      .filter(({ cause }) => cause === undefined || !this.causes.has(cause))
      .map((remark) => ({ ...remark, because: mask(remark.because) }));
    const suspicions = remarks
      .filter(({ kind }) => kind === 'suspicion')
      .map(({ point, because }) => ({ point, because }));
    const fileOperations = trace.operations.filter(({ kind }) => kind !== 'send').length;
    return {
      partial: suspicions.length > 0,
      account: [
        `Recorded ${counted(history.operations.length, 'operation')} with ${counted(fileOperations, 'file operation')}.`,
      ],
      notes: [
        ...remarks.map(({ kind, because, point }) => `${openings[kind]} ${because} Point ${point}`),
        ...(this.#whyNoFullDisk === undefined ? [] : [`No full disk was tried, because ${this.#whyNoFullDisk}`]),
      ],
      details: { suspicions, fileOperations, maxValueBytes: this.#run.maxSize },
    };
  }

  async #tryCrash(point: string, state: CrashState): Promise<Tried> {
    const { failure, refusal } = await checkState(this.#run, this.#recording, state);
    if (refusal !== undefined) this.#noteRefusal(point, state, refusal);
    if (failure === undefined) return passed;
    const known = this.#knownCauseOf(failure);
    if (known !== undefined) return sameCause(known);
    this.#suspect(point, failure);
    const findCause = () => this.#findCause(state);
    // Once the test has failed, it can afford to run out of time here.
    const { name: cause, example } = await (this.causes.size > 0
      ? findCause()
      : this.#followUp('looking for the cause of a failure', findCause));
    if (this.causes.has(cause)) return sameCause(cause);
    // A kill is the easiest to repeat. Of two power losses, a file system may allow only one.
    const simplest = example.crash.kind === 'kill' ? example : state;
    return this.#followUp('repeating a failure on a real file system', () =>
      this.#confirm(point, cause, simplest, failure),
    );
  }

  async #confirm(point: string, cause: string, state: CrashState, { kind, anomaly }: Failure): Promise<Tried> {
    const key = `${cause} ${state.crash.kind}`;
    const confirmations = this.#confirmations.get(key) ?? 0;
    if (confirmations === maxConfirmations) return passed;
    this.#confirmations.set(key, confirmations + 1);

    const confirmation = await confirm(this.#run, this.#recording, state);
    if (confirmation.result === 'confirmed') return this.#report(point, cause, confirmation.real);
    if (kind === 'timed-out') {
      // The store may only be slow. If so, the runs since then have raised the patience.
      const { failure } = await checkState(this.#run, this.#recording, state);
      if (failure === undefined) return passed;
    }
    const { because } = anomaly;
    if (confirmation.result === 'refuted') this.#note({ kind: 'refuted', point, cause, because });
    else
      this.#note({
        kind: 'suspicion',
        point,
        cause,
        because: `${because} It is not confirmed, because ${confirmation.because}.`,
      });
    return passed;
  }

  async #tryFullDisk(point: string, state: State): Promise<Tried> {
    const cause = `disk-full/${this.#sites.causeBefore(state.moment.count)}`;
    const conclude = async (real: RealTry | undefined): Promise<Tried> => {
      if (real === undefined) return skipped('a second run did not reach this write');
      if (real.refusal !== undefined) this.#noteRefusal(point, state, real.refusal);
      if (real.failure === undefined) return passed;
      return this.#report(point, cause, real);
    };
    try {
      const real = await fillForReal(this.#run, this.#recording, state, shortPatience(this.#run));
      if (real?.failure?.kind !== 'timed-out' || this.causes.has(cause)) return await conclude(real);
      this.#suspect(point, real.failure);
      return await this.#followUp('a state failed; giving it more time', () =>
        fillForReal(this.#run, this.#recording, state, fullPatience(this.#run)).then(conclude),
      );
    } catch (error) {
      if (!(error instanceof NoFileSystem)) throw error;
      this.#whyNoFullDisk = error.message;
      return skipped(error.message);
    }
  }

  async #report(point: string, cause: string, real: RealTry): Promise<Tried> {
    const failure = real.failure as Failure;
    const known = this.causes.has(cause) ? cause : this.#knownCauseOf(failure);
    if (known !== undefined) return sameCause(known);
    const finding = await reportReal(this.#run, real, { id: cause, point });
    this.causes.add(cause);
    if (failure.exitMessage !== undefined) this.#causesByExitMessage.set(failure.exitMessage, cause);
    return { holds: true, outcome: 'FAIL', because: finding.because, finding };
  }

  #knownCauseOf = ({ exitMessage }: Failure): string | undefined =>
    exitMessage && this.#causesByExitMessage.get(exitMessage);

  #suspect(point: string, { anomaly }: Failure): void {
    this.#open = { kind: 'suspicion', point, because: `${anomaly.because} The test ended before it was confirmed.` };
  }

  #noteRefusal(point: string, { moment }: Pick<State, 'moment'>, { anomaly }: Failure): void {
    this.#note({ kind: isInFirstStart(moment) ? 'first-start' : 'refusal', point, because: anomaly.because });
  }

  /** Keeps one example of each kind and cause. */
  #note(remark: Remark): void {
    const key = `${remark.kind} ${remark.cause}`;
    if (!this.#remarks.has(key)) this.#remarks.set(key, remark);
  }
}

const sameCause = (cause: string): Tried => ({
  holds: true,
  outcome: 'FAIL',
  because: `it has the same cause as the finding ${cause}`,
});

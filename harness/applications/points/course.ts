/** One test's way through a run, in turns: each plans a round, tries a point, or finishes. */

import type { Nanos } from '../../core/model/types.ts';
import { mapStrings } from '../../core/secrets/records.ts';
import type { PointInfo, PointSelection } from '../../core/test/points.ts';
import type { Executor } from './execute/executor.ts';
import { noSuchPoint } from './plan/selection.ts';
import type { PointRound, PointTest, Stages, Supervisor } from './run.ts';

export interface Entrant {
  readonly test: PointTest;
  readonly selection: PointSelection;
  readonly supervisor: Supervisor;
}

/** What the tests of a run have in common. */
export interface Stack {
  readonly executor: Executor;
  readonly isShared: boolean;
  /** Once the budget or a malfunction has interrupted a turn, nothing that the turn has seen counts. */
  throwIfInterrupted(): void;
  /** Notes that the invariants hold now. */
  settled(): void;
}

/** Ends a shared run whose other test may have spoilt this one's turn. */
export class NeedsOwnStack extends Error {}

/** These leave the run before it ends, which is when all else is masked. */
const shownFields = new Set(['because', 'evidence', 'note']);

export class Course {
  readonly test: PointTest;
  readonly supervisor: Supervisor;
  readonly stages: Stages<PointInfo>;
  readonly known: PointInfo[] = [];
  /** Why the run is inconclusive, as of the last turn that counts. */
  reasons: readonly string[] = [];
  isOver = false;
  /** What its turns have taken. */
  readonly spent: { time: Nanos; operations: number } = { time: 0, operations: 0 };
  readonly #stack: Stack;
  readonly #ids: readonly string[];
  readonly #inconclusive = new Set<string>();
  #rounds: readonly PointRound<PointInfo>[] = [];
  /** How many rounds have been planned. The queue has what is left of the last one. */
  #planned = 0;
  #queue: PointInfo[] = [];
  #hasRunOut = false;

  constructor({ test, selection, supervisor }: Entrant, stack: Stack) {
    const { executor, isShared } = stack;
    this.test = test;
    this.supervisor = supervisor;
    this.#stack = stack;
    this.#ids = selection.named ?? [];
    this.stages = test.stages({
      executor,
      selection,
      inconclusive: this.#inconclusive,
      note: (name, data) => executor.note(name, isShared ? { ...data, test: test.name } : data),
      ranOut: () => {
        this.#hasRunOut = isShared;
      },
      recurred(difference) {
        const because = executor.controls.mask(difference.because);
        supervisor.emit({ type: 'recurred', difference: { ...difference, because } });
      },
    });
  }

  /** That of the next turn. */
  get priority(): number {
    const round = this.#queue.length > 0 ? this.#planned - 1 : this.#planned;
    return this.#rounds[round]?.priority ?? 0;
  }

  /** Resolves to whether the invariants hold. */
  async learn(): Promise<boolean> {
    const holds = await this.stages.learn();
    this.#stack.throwIfInterrupted();
    this.keepReasons();
    if (holds) this.#rounds = [{ priority: 0, plan: () => this.stages.plan() }, ...(this.stages.rounds?.() ?? [])];
    return holds;
  }

  /** Resolves to when the invariants did not hold, if they did not. */
  async takeTurn(): Promise<string | undefined> {
    const point = this.#queue.shift();
    if (point !== undefined)
      return this.supervisor.admit(point, this.stages.finishTime) ? this.#try(point) : this.#finish();
    const round = this.#nextRound();
    const isAdmitted = round !== undefined && (this.#planned === 0 || this.supervisor.admitRound?.() !== false);
    return isAdmitted ? this.#plan(round) : this.#finish();
  }

  keepReasons(...more: readonly string[]): void {
    this.reasons = [...this.#inconclusive, ...more];
  }

  #nextRound(): PointRound<PointInfo> | undefined {
    const hasAllNamed = this.#planned > 0 && this.#ids.length > 0 && this.#missing() === undefined;
    const isRestEmpty = this.#rounds.slice(this.#planned).every((round) => round.isEmpty?.());
    return hasAllNamed || isRestEmpty ? undefined : this.#rounds[this.#planned];
  }

  #missing = (): string | undefined => this.#ids.find((id) => this.stages.named(id, this.known).length === 0);

  async #plan(round: PointRound<PointInfo>): Promise<undefined> {
    const { all, ordered, later = [] } = await round.plan();
    this.#stack.throwIfInterrupted();
    if (this.#hasRunOut) throw new NeedsOwnStack();
    this.#planned++;
    this.known.push(...all);
    if (this.#nextRound() === undefined) {
      this.supervisor.emit({ type: 'planned' });
      this.isOver = this.known.length === 0 && this.#inconclusive.size > 0;
      if (this.isOver) return;
      const stray = this.#missing();
      if (stray !== undefined) throw noSuchPoint(stray, this.known);
    }
    const named = [...new Set(this.#ids.flatMap((id) => this.stages.named(id, all)))];
    this.#queue = [...this.supervisor.choose(this.#ids.length > 0 ? { all, ordered: named } : { all, ordered, later })];
  }

  async #try(point: PointInfo): Promise<string | undefined> {
    const { executor, isShared, throwIfInterrupted, settled } = this.#stack;
    const start = executor.now();
    const { more = [], ...tried } = await this.stages.tryPoint(point);
    throwIfInterrupted();
    // What the other test has left behind may be the cause, unless each try is rewound.
    const isInDoubt = isShared && tried.outcome === 'INCONCLUSIVE' && executor.application.suite === undefined;
    if ((this.#hasRunOut || isInDoubt) && tried.holds && tried.finding === undefined) throw new NeedsOwnStack();
    this.#queue.push(...more.filter(this.supervisor.extend));
    this.supervisor.emit({
      type: 'tried',
      point,
      tried: mapStrings(tried, (text, field) => (shownFields.has(field) ? executor.controls.mask(text) : text)),
      duration: executor.now() - start,
    });
    if (!tried.holds) return `at the point ${point.id}`;
    if (tried.outcome !== 'SKIPPED') settled();
    if (tried.outcome === 'INCONCLUSIVE') this.#inconclusive.add(`${point.id}: ${tried.because}`);
    return undefined;
  }

  async #finish(): Promise<string | undefined> {
    const holds = await this.stages.finish(this.supervisor.isShortened());
    this.isOver = true;
    return holds ? undefined : 'after the last point';
  }
}

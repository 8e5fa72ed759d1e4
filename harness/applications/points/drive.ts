/** One run of the tests that share a stack: start, learn, and then give one test after the other a turn. */

import { describeMalfunction, firstMalfunction } from '../../core/faults/malfunction.ts';
import type { Controls } from '../../core/model/driver.ts';
import type { Nanos } from '../../core/model/types.ts';
import { type Cutoff, cutoffNote, withCrashesAfter, withPoints } from '../../core/test/points.ts';
import { Unobservable } from '../changes/source.ts';
import type { TestedApplication } from './application.ts';
import { OutOfTime, withinBudget, withSuiteLimit } from './budget.ts';
import { Course, type Entrant, NeedsOwnStack, type Stack } from './course.ts';
import { Executor } from './execute/executor.ts';
import { Refusal } from './execute/flows.ts';
import { observeIdle } from './learn/idle.ts';
import { exitsIn } from './report/account.ts';

/** Under a budget, the test with the lowest priority gets this many times the time of another. */
const favour = 3;
/** It also gets a head start of this share of the time that is left. */
const headStart = 0.2;

/** Resolves to the reasons why the run is inconclusive, for each test. They have the same budget and narrow the application alike. */
export const runPoints = (
  entrants: readonly Entrant[],
  application: TestedApplication,
  controls: Controls,
): Promise<readonly (readonly string[])[]> => new PointRun(entrants, application, controls).perform();

class PointRun implements Stack {
  readonly executor: Executor;
  readonly isShared: boolean;
  readonly throwIfInterrupted: () => void;
  readonly #courses: readonly Course[];
  readonly #application: TestedApplication;
  #current: Course;
  #lastSettled: Cutoff = { at: 0, operations: 0 };
  #hasLearned = false;

  constructor(entrants: readonly Entrant[], application: TestedApplication, given: Controls) {
    const { test, supervisor, selection } = entrants[0] as Entrant;
    const { controls, throwIfInterrupted } = withinBudget(given, supervisor);
    const narrowed = withSuiteLimit(test.narrow?.(application) ?? application, selection.budget, supervisor);
    this.executor = new Executor(controls, narrowed, (progress) =>
      this.#current.supervisor.emit({ type: 'progress', progress }),
    );
    this.isShared = entrants.length > 1;
    this.throwIfInterrupted = () => {
      throwIfInterrupted();
      const malfunction = firstMalfunction(controls.recorder.soFar());
      if (malfunction !== undefined) throw new Unobservable(describeMalfunction(malfunction));
    };
    this.#application = application;
    this.#courses = entrants.map((entrant) => new Course(entrant, this));
    this.#current = this.#courses[0] as Course;
  }

  settled = (): void => {
    this.#lastSettled = this.#now();
  };

  async perform(): Promise<readonly (readonly string[])[]> {
    try {
      const when = await this.#learn();
      if (when === undefined) await this.#takeTurns();
      else for (const course of this.#courses) course.keepReasons(`the invariants did not hold ${when}`);
    } catch (error) {
      await this.#endAfter(error);
    } finally {
      for (const course of this.#courses) this.#close(course);
    }
    const { mask } = this.executor.controls;
    return this.#courses.map(({ reasons }) => reasons.map((text) => mask(text).replace(/\s+/g, ' ')));
  }

  #now = (): Cutoff => ({
    at: this.executor.now(),
    operations: this.executor.controls.recorder.soFar().operations.length,
  });

  #open = (): readonly Course[] => this.#courses.filter(({ isOver }) => !isOver);

  /** Resolves to when the invariants did not hold, if they did not. */
  async #learn(): Promise<string | undefined> {
    if (!(await observeIdle(this.executor))) return 'before the first request';
    this.settled();
    for (const course of this.#courses) if (!(await course.learn())) return 'without faults';
    this.settled();
    this.#hasLearned = true;
    return undefined;
  }

  async #takeTurns(): Promise<void> {
    for (let course = this.#next(); course !== undefined; course = this.#next()) {
      this.#current = course;
      const before = this.#now();
      const when = await course.takeTurn();
      if (when !== undefined) return this.#endAtViolation(course, when);
      course.keepReasons();
      course.spent.time += this.#now().at - before.at;
      course.spent.operations += this.#now().operations - before.operations;
    }
  }

  #next(): Course | undefined {
    const open = this.#open();
    const left: Nanos = this.#current.supervisor.timeLeft?.() ?? Number.POSITIVE_INFINITY;
    const limit = favour * Math.min(...open.map(({ spent }) => spent.time)) + headStart * left;
    return open.filter(({ spent }) => spent.time <= limit).sort((a, b) => a.priority - b.priority)[0];
  }

  /** The violation counts only for the test whose point caused it, which may be an earlier point of another test. */
  async #endAtViolation(last: Course, when: string): Promise<void> {
    const blamed = this.isShared ? this.#courses.filter((course) => this.#isBlamed(course)) : [];
    const failed = blamed.length > 0 ? blamed : [last];
    for (const course of this.#courses) {
      if (failed.includes(course)) {
        course.keepReasons(`the invariants did not hold ${when}`);
        course.supervisor.emit({ type: 'violated' });
      } else {
        this.executor.note(cutoffNote, { ...this.#lastSettled, test: course.test.name });
        if (!course.isOver) await this.#leave(course, 'displaced');
      }
    }
  }

  #isBlamed({ test, known }: Course): boolean {
    const history = this.executor.controls.recorder.soFar();
    const ofInvariants = test.checkers(this.#application, []).filter(({ name }) => name !== test.name);
    const verdicts = withPoints(
      ofInvariants.map((checker) => checker.check(history)),
      history,
    );
    return verdicts.some(({ anomalies }) => anomalies.some(({ point }) => known.some(({ id }) => id === point)));
  }

  async #endAfter(error: unknown): Promise<void> {
    const isDisplaced =
      error instanceof NeedsOwnStack || (error instanceof Refusal && this.isShared && this.#hasLearned);
    if (isDisplaced || error instanceof OutOfTime) {
      this.executor.note(cutoffNote, this.#lastSettled);
      for (const course of this.#open()) await this.#leave(course, isDisplaced ? 'displaced' : 'interrupted');
    } else if (error instanceof Refusal || error instanceof Unobservable) {
      for (const course of this.#open()) course.keepReasons(error.message);
    } else throw error;
  }

  /** Ends a test early, and keeps what it has found so far. */
  async #leave({ supervisor, stages }: Course, type: 'displaced' | 'interrupted'): Promise<void> {
    supervisor.emit({ type });
    if (!this.#hasLearned) return;
    await stages.finish(true).catch((error: unknown) => {
      if (!(error instanceof OutOfTime)) throw error;
      supervisor.emit({ type: 'unfinished' });
    });
  }

  #close({ stages, supervisor, known, spent }: Course): void {
    const { recorder, mask } = this.executor.controls;
    const account = stages.close();
    const exits = exitsIn(this.isShared ? withCrashesAfter(known, recorder.soFar()) : recorder.soFar()).map(mask);
    supervisor.emit({
      type: 'closed',
      operations: spent.operations,
      account: account && { ...account, notes: [...exits, ...account.notes] },
    });
  }
}

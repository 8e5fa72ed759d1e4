/** A kind of test that tries points one at a time. To add one, write a `TestKind` and list it in `kinds.ts`. */
import type { Driver } from '../../core/model/driver.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Checker } from '../../core/model/verdict.ts';
import type { PointInfo, PointSelection, Sweep } from '../../core/test/points.ts';
import type { Application } from '../actions/workload.ts';

export interface TestKind {
  /** The test of a service `shop` is `shop/<name>`. */
  readonly name: string;
  /** Follows the service's name: "with a fault at each call". */
  readonly title: string;
  readonly about: string;
  /** Whether `pitchpole run` includes the test without its name. Default: no. */
  readonly isDefault?: boolean;
  /** Default: to every application. */
  appliesTo?(application: Application): boolean;
  /** The service's databases are started so that their changes can be read. */
  readonly observesChanges?: true;
  /** @param others the service's own `checkers` */
  checkers(application: Application, others: readonly Checker[]): readonly Checker[];
  /**
   * Creates the driver of one run. It records the fault of each point with the option `point`, and stops at a violation.
   *
   * @param selection its `actions` are names in the application. `tracker.choose` applies all of it except `named`.
   * @throws HarnessError if the selection cannot apply
   */
  driver(application: Application, selection: PointSelection, tracker: Tracker): Driver;
}

/** How a point ended, before the checkers have seen the history. */
export interface Trial {
  /** False ends the run. */
  readonly holds: boolean;
  /** Why the point failed, if the run can go on nevertheless. */
  readonly failure?: string;
  /** Why the point proves nothing. */
  readonly doubt?: string | undefined;
  /** What each injection was seen to hit. */
  readonly evidence: readonly string[];
}

/** What a driver asks and reports during a run. */
export interface Tracker {
  /**
   * Returns the points that this run is to try. Take each one only when it is due, because the time budget may end them early.
   *
   * @param wanted in the order in which to try them
   * @param all in the order in which to show them
   */
  choose<Point extends PointInfo>(wanted: readonly Point[], all: readonly Point[]): Iterable<Point>;
  /** Says what the run is waiting for. An empty text begins a point. */
  status(text: string, point?: PointInfo): void;
  tried(point: PointInfo, trial: Trial, duration: Nanos): void;
  /** Says what the run has observed. `partial` is set if something that may matter has no point. */
  counted(account: Omit<Sweep, 'points'>): void;
  /** Whether the user has left out points. */
  isShortened(): boolean;
}

/** What a test of points consists of, and what it gets from its run. `drive.ts` performs the run. */

import type { Nanos } from '../../core/model/types.ts';
import type { Anomaly, Checker } from '../../core/model/verdict.ts';
import type { PointInfo, PointResult, PointSelection, Unconfirmed } from '../../core/test/points.ts';
import type { TestedApplication } from './application.ts';
import type { Executor, Progress } from './execute/executor.ts';
import type { Account } from './report/account.ts';

export interface PointTest {
  /** The test of a service `shop` is `shop/<name>`. */
  readonly name: string;
  /** Follows the service's name: "with a fault at each call". */
  readonly title: string;
  readonly about: string;
  /** Whether `pitchpole run` includes the test without its name. Default: no. */
  readonly isDefault?: boolean;
  /** Default: to every application. */
  appliesTo?(application: TestedApplication): boolean;
  /** The service's databases are started so that their changes can be read. */
  readonly observesChanges?: true;
  /** @param others the service's own `checkers` */
  checkers(application: TestedApplication, others: readonly Checker[]): readonly Checker[];
  /** Leaves out the invariants that the test's own requests would break. */
  narrow?(application: TestedApplication): TestedApplication;
  stages(run: Run): Stages<PointInfo>;
}

export interface Run {
  readonly executor: Executor;
  /** Its `actions` are names in the application. */
  readonly selection: PointSelection;
  /** Receives the reasons why the run is inconclusive. */
  readonly inconclusive: Set<string>;
  /** Writes a note into the history that only this test's checkers see. */
  note(name: string, data: object): void;
  /** Reports that seeded data is used up. If the stack is shared, the tests go on with stacks of their own. */
  ranOut(): void;
  /** The point and its test are inconclusive from now on, until the point gets a result. */
  recurred(difference: Unconfirmed): void;
}

export interface Planned<Point> {
  /** In the order in which to show them. */
  readonly all: readonly Point[];
  /** Those to try now. */
  readonly ordered: readonly Point[];
  /** Those of `all` that a later round has in `ordered`. They count as planned from now on. */
  readonly later?: readonly Point[];
}

export interface PointRound<Point> {
  /** Among the tests on one stack, the lowest goes next. `Stages.plan` has 0. */
  readonly priority: number;
  /** Whether it has no points, unless an earlier round adds some. */
  isEmpty?(): boolean;
  plan(): Promise<Planned<Point>>;
}

/** What differs between the tests. `learn` and `finish` resolve to whether the invariants still hold. */
export interface Stages<Point extends PointInfo> {
  learn(): Promise<boolean>;
  plan(): Promise<Planned<Point>>;
  /** Each plans more points, once the earlier ones are tried. Their planning sends requests, which would delay the first finding. */
  rounds?(): readonly PointRound<Point>[];
  /** The points that an ID stands for. */
  named(id: string, all: readonly Point[]): readonly Point[];
  /** `more` are points that have turned out to be needed. */
  tryPoint(point: Point): Promise<Tried & { readonly more?: readonly Point[] }>;
  /** How long `finish` takes. Under a budget, no point begins in that time. */
  readonly finishTime?: Nanos;
  /** @param isShortened the user has left out points */
  finish(isShortened: boolean): Promise<boolean>;
  /** Ends the run, also after an interruption. */
  close(): Account | undefined;
}

/** How a point ended, before the checkers have seen the history. */
export interface Tried extends Pick<PointResult, 'outcome' | 'because' | 'evidence'> {
  /** Whether the invariants hold afterwards. False ends the run. */
  readonly holds: boolean;
  readonly finding?: Anomaly;
  /** What the try has left open. It makes the result partial. */
  readonly note?: string;
  /** A sentence on a difference that is no finding, if the run's account will lack it. It makes the result partial too. */
  readonly suspicion?: string;
  /** The point is to be tried in a run of its own, with these stages. */
  readonly onNewStack?: PointTest['stages'];
}

export const skipped = (because: string): Tried => ({ holds: true, outcome: 'SKIPPED', because });

export type RunEvent =
  | { readonly type: 'progress'; readonly progress: Progress }
  | { readonly type: 'tried'; readonly point: PointInfo; readonly tried: Tried; readonly duration: Nanos }
  | { readonly type: 'recurred'; readonly difference: Unconfirmed }
  /** No round is left. */
  | { readonly type: 'planned' }
  /** The invariants do not hold, because of this test. */
  | { readonly type: 'violated' }
  /** The shared run ends early, so the test is to go on with a stack of its own. */
  | { readonly type: 'displaced' }
  /** The budget has ended a turn, or `finish`. */
  | { readonly type: 'interrupted' | 'unfinished' }
  | { readonly type: 'closed'; readonly account: Account | undefined; readonly operations: number };

/** Decides which points a run tries, and receives its events. */
export interface Supervisor {
  choose(planned: Planned<PointInfo>): readonly PointInfo[];
  /** Adds a point to the chosen ones, unless the user has limited their number. */
  extend(point: PointInfo): boolean;
  /** Begins the point, unless the budget is used up, apart from `reserve`. */
  admit(point: PointInfo, reserve?: Nanos): boolean;
  /** Whether the budget and the number of points allow another round. Default: yes. */
  admitRound?(): boolean;
  /** Of the budget, in real time. */
  timeLeft?(): Nanos;
  /** Is asked after each sleep: whether the budget ends the run there. */
  interrupts?(): boolean;
  emit(event: RunEvent): void;
  isShortened(): boolean;
}

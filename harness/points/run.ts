/** One run of any test of points: start, learn, plan, and then try one point at a time. */

import type { Driver } from '../core/model/driver.ts';
import type { Nanos } from '../core/model/types.ts';
import type { Anomaly, Checker } from '../core/model/verdict.ts';
import { mapStrings } from '../core/secrets/records.ts';
import type { PointInfo, PointResult, PointSelection } from '../core/test/points.ts';
import type { Application } from '../service/actions/workload.ts';
import { Unobservable } from '../service/changes/source.ts';
import { Executor, type Progress } from './execute/executor.ts';
import { Refusal } from './execute/flows.ts';
import { observeIdle } from './learn/idle.ts';
import { noSuchPoint } from './plan/selection.ts';
import { type Account, exitsIn } from './report/account.ts';

export interface PointTest {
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
  /** Leaves out the invariants that the test's own requests would break. */
  narrow?(application: Application): Application;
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
}

export interface Planned<Point> {
  /** In the order in which to show them. */
  readonly all: readonly Point[];
  /** Those to try now. */
  readonly ordered: readonly Point[];
  /** Those of `all` that a later round has in `ordered`. They count as planned from now on. */
  readonly later?: readonly Point[];
}

export interface Round<Point> {
  /** Among the tests on one stack, the lowest goes next. `Stages.plan` has 0. */
  readonly priority: number;
  plan(): Promise<Planned<Point>>;
}

/** What differs between the tests. `learn` and `finish` resolve to whether the invariants still hold. */
export interface Stages<Point extends PointInfo> {
  learn(): Promise<boolean>;
  plan(): Promise<Planned<Point>>;
  /** Each plans more points, once the earlier ones are tried. Their planning sends requests, which would delay the first finding. */
  rounds?(): readonly Round<Point>[];
  /** The points that an ID stands for. */
  named(id: string, all: readonly Point[]): readonly Point[];
  /** `more` are points that have turned out to be needed. */
  tryPoint(point: Point): Promise<Tried & { readonly more?: readonly Point[] }>;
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
  /** The point is to be tried in a run of its own, with these stages. */
  readonly onNewStack?: PointTest['stages'];
}

export const skipped = (because: string): Tried => ({ holds: true, outcome: 'SKIPPED', because });

export type RunEvent =
  | { readonly type: 'progress'; readonly progress: Progress }
  | { readonly type: 'tried'; readonly point: PointInfo; readonly tried: Tried; readonly duration: Nanos }
  | { readonly type: 'closed'; readonly account: Account };

/** Decides which points a run tries, and receives its events. */
export interface Supervisor {
  choose(wanted: readonly PointInfo[], all: readonly PointInfo[], later: readonly PointInfo[]): readonly PointInfo[];
  /** Adds a point to the chosen ones, unless the user has limited their number. */
  extend(point: PointInfo): boolean;
  /** Begins the point, unless the budget is used up. */
  admit(point: PointInfo): boolean;
  /** Whether the budget and the number of points allow another round. Default: yes. */
  admitRound?(): boolean;
  emit(event: RunEvent): void;
  isShortened(): boolean;
}

export const runPoints =
  (test: PointTest, application: Application, selection: PointSelection, supervisor: Supervisor): Driver =>
  async (controls) => {
    const { emit } = supervisor;
    const executor = new Executor(controls, test.narrow?.(application) ?? application, (progress) =>
      emit({ type: 'progress', progress }),
    );
    const inconclusive = new Set<string>();
    const stages = test.stages({
      executor,
      selection,
      inconclusive,
      note: (name, data) => executor.note(name, data),
      ranOut() {},
    });
    const reasons = (...last: string[]) =>
      [...inconclusive, ...last].map((text) => controls.mask(text).replace(/\s+/g, ' '));
    const stopped = (when: string) => reasons(`the invariants did not hold ${when}`);
    /** Resolves to the point after which the invariants did not hold, if there is one. */
    async function tryAll(queue: PointInfo[]): Promise<PointInfo | undefined> {
      for (const point of queue) {
        if (!supervisor.admit(point)) break;
        const start = executor.now();
        const { more = [], ...tried } = await stages.tryPoint(point);
        queue.push(...more.filter(supervisor.extend));
        emit({
          type: 'tried',
          point,
          tried: mapStrings(tried, (text, field) => (shownFields.has(field) ? controls.mask(text) : text)),
          duration: executor.now() - start,
        });
        if (!tried.holds) return point;
        if (tried.outcome === 'INCONCLUSIVE') inconclusive.add(`${point.id}: ${tried.because}`);
      }
      return undefined;
    }
    try {
      if (!(await observeIdle(executor))) return stopped('before the first request');
      if (!(await stages.learn())) return stopped('without faults');
      const known: PointInfo[] = [];
      const ids = selection.named ?? [];
      const missing = () => ids.find((id) => stages.named(id, known).length === 0);
      const rounds = [stages.plan, ...(stages.rounds?.() ?? []).map((round) => () => round.plan())];
      for (const [round, plan] of rounds.entries()) {
        if (round > 0 && ((ids.length > 0 && !missing()) || supervisor.admitRound?.() === false)) break;
        const { all, ordered, later = [] } = await plan();
        known.push(...all);
        if (known.length === 0 && inconclusive.size > 0 && plan === rounds.at(-1)) return reasons();
        const stray = plan === rounds.at(-1) && missing();
        if (stray) throw noSuchPoint(stray, known);
        const wanted = ids.length > 0 ? [...new Set(ids.flatMap((id) => stages.named(id, all)))] : ordered;
        const broken = await tryAll([...supervisor.choose(wanted, all, ids.length > 0 ? [] : later)]);
        if (broken) return stopped(`at the point ${broken.id}`);
      }
      return (await stages.finish(supervisor.isShortened())) ? reasons() : stopped('after the last point');
    } catch (error) {
      if (error instanceof Unobservable) return reasons(error.message);
      if (!(error instanceof Refusal)) throw error;
      return reasons(error.message);
    } finally {
      const account = stages.close();
      const exits = exitsIn(controls.recorder.soFar()).map(controls.mask);
      if (account !== undefined) emit({ type: 'closed', account: { ...account, notes: [...exits, ...account.notes] } });
    }
  };

/** These leave the run before it ends, which is when all else is masked. */
const shownFields = new Set(['because', 'evidence', 'note']);

/** Keeps track of which points are tried and how they end, over all runs of a test. It applies the shard and the budget. */

import { milliseconds } from '../../core/model/define.ts';
import type { Nanos } from '../../core/model/types.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import { type Concern, concernsOf, decide } from '../../core/test/decide.ts';
import {
  type ExploreOptions,
  type PointInfo,
  type PointResult,
  type Suspicion,
  type Sweep,
  suspicionNote,
  suspicionsOf,
  type Unconfirmed,
} from '../../core/test/points.ts';
import { defined } from '../../core/util/defined.ts';
import { budgetNote, type Tally } from './budget.ts';
import { isWrongData } from './check/findings.ts';
import type { Progress } from './execute/executor.ts';
import type { Account } from './report/account.ts';
import type { Planned, PointTest, RunEvent, Supervisor, Tried } from './run.ts';
import { newRun, wantedIn } from './run-record.ts';

/** Taken early, because during a simulated run the global one gives virtual time. */
const realNow = performance.now.bind(performance);

const since = (start: number): Nanos => milliseconds(Math.round(realNow() - start));

/** At most this share of the budget is kept for what follows the last point. */
const maxReserve = 0.25;

export class Ledger implements Supervisor {
  run = newRun();
  timeOffBudget: Nanos = 0;
  /** By ID: the points that wait for a run of their own. */
  readonly postponed = new Map<string, PointTest['stages']>();
  readonly #options: ExploreOptions;
  readonly #actions: readonly string[] | undefined;
  readonly #tally: () => Tally;
  readonly #results = new Map<string, PointResult>();
  readonly #concerns: Concern[] = [];
  readonly #announced = new Set<string | undefined>();
  /** By the ID of a point that has no result yet. */
  readonly #unconfirmed = new Map<string, Unconfirmed>();
  readonly #startedAt: { test?: number; run?: number; points?: number } = {};
  /** The points that have turned out to be needed. */
  readonly #extra = new Set<string>();
  /** How long the last stack took to start. */
  #startTime: Nanos = 0;
  #isOffBudget = false;
  #plans = true;
  #hasUnplanned = false;
  #account: Account = { concerns: [], account: [], notes: [], details: {} };
  /** The points of the earlier runs and of this one. */
  #chosen: string[] = [];
  #isShortened: boolean;
  /** On any shard. */
  #hasPoints = false;
  /** Set when the budget has run out. */
  #budgetNote: string | undefined;

  /** @param tally for a test that tries a point many times */
  constructor(
    options: ExploreOptions,
    actions: readonly string[] | undefined,
    isShortened: boolean,
    tally?: () => Tally,
  ) {
    this.#tally = tally ?? this.#tallyOfPoints;
    this.#actions = actions;
    this.#options = options;
    this.#isShortened = isShortened;
  }

  /** @param plans false for the run of a postponed point */
  beginRun(plans: boolean): void {
    this.#startedAt.run = realNow();
    this.#startedAt.test ??= realNow();
    this.run = newRun(this.#extra);
    this.#plans = plans;
    this.#hasUnplanned ||= plans;
  }

  started(): void {
    this.#startTime = since(this.#startedAt.run ?? 0);
  }

  endRun(reasons: readonly string[]): void {
    const unconfirmed = [...this.#unconfirmed.values()].map((one) => `${one.point}: ${this.#whyOpen(one)}`);
    const { doubts } = decide([...this.#account.concerns, ...this.#concerns]);
    this.run.doubts = this.run.isDisplaced ? reasons : this.#withEvidence([...unconfirmed, ...reasons, ...doubts]);
  }

  /** Records something that keeps the test from being a plain pass. Its secrets must be masked. */
  raise(concern: Concern): void {
    this.#concerns.push(concern);
  }

  choose(round: Planned<PointInfo>): readonly PointInfo[] {
    const { all, later = [] } = round;
    const { isOwn, list, most = Number.POSITIVE_INFINITY } = this.#options;
    const selected = wantedIn(this.run, round).filter(({ action }) => this.#actions?.includes(action) !== false);
    const own = selected.filter(({ id }) => isOwn(id));
    this.#hasPoints ||= selected.length > 0;
    const planned = [...own, ...later.filter(({ id }) => isOwn(id))];
    const shown = new Set(list ? planned.slice(0, most - this.#results.size) : planned);
    for (const point of all) if (shown.has(point)) this.#add(point);
    return list ? [] : this.#withinLimit(own, most);
  }

  /** The points that are still open, as far as the limit on their number allows after those of earlier rounds and runs. */
  #withinLimit(own: readonly PointInfo[], most: number): readonly PointInfo[] {
    const begun = new Set(this.run.points);
    const tried = [...this.#results.keys()].filter((id) => !this.#isOpen(id) || begun.has(id));
    const open = own.filter(({ id }) => this.#isOpen(id));
    const left = open.slice(0, Math.max(0, most - tried.length));
    this.#chosen = [...new Set([...tried, ...left.map(({ id }) => id)])];
    this.#isShortened ||= left.length < open.length;
    return left;
  }

  extend = (point: PointInfo): boolean => {
    this.#add(point);
    this.#extra.add(point.id);
    if (!this.#mayChooseMore()) return false;
    this.#chosen.push(point.id);
    return true;
  };

  #mayChooseMore = (): boolean => this.#chosen.length < (this.#options.most ?? Number.POSITIVE_INFINITY);

  admit(point: PointInfo, reserve: Nanos = 0): boolean {
    if (!this.#hasTime(Math.min(reserve, maxReserve * (this.#options.budget ?? 0)))) return false;
    this.#startedAt.points ??= realNow();
    this.run.points.push(point.id);
    this.run.current = point;
    return true;
  }

  admitRound(): boolean {
    const { list, most = Number.POSITIVE_INFINITY } = this.#options;
    const isAdmitted = list ? this.#results.size < most : this.#mayChooseMore() && this.#hasTime();
    if (isAdmitted) this.run.rounds++;
    this.#isShortened ||= !isAdmitted;
    return isAdmitted;
  }

  timeLeft = (): Nanos => {
    const { budget } = this.#options;
    if (budget === undefined || this.#isOffBudget) return Number.POSITIVE_INFINITY;
    return Math.max(0, budget + this.timeOffBudget - since(this.#startedAt.test ?? 0));
  };

  /** Runs work that the budget neither counts nor interrupts. */
  offBudget<Result>(work: () => Promise<Result>): Promise<Result> {
    const startedAt = realNow();
    this.#isOffBudget = true;
    return work().finally(() => {
      this.#isOffBudget = false;
      this.timeOffBudget += since(startedAt);
    });
  }

  interrupts(): boolean {
    if (this.timeLeft() === 0) return true;
    this.run.sleeps++;
    return false;
  }

  emit = (event: RunEvent): void => {
    const { type } = event;
    if (type === 'progress') this.#show(event.progress);
    else if (type === 'tried') this.#note(event.point.id, event.tried, event.duration);
    else if (type === 'recurred') this.#noteUnconfirmed(event.difference);
    else if (type === 'planned') this.#hasUnplanned &&= !this.#plans;
    else if (type === 'violated') this.run.isViolated = true;
    else if (type === 'displaced') this.#displace();
    else if (type === 'interrupted') this.#interrupt();
    else if (type === 'unfinished')
      this.raise({ kind: 'not-tried', because: 'The time budget left too little time to watch for late effects' });
    else if (type === 'closed') {
      this.run.operations = event.operations;
      // A later run does not try the earlier points again, so its account lacks their suspicions.
      if (event.account !== undefined) this.#account = withSuspicions(event.account, suspicionsOf(this.#account));
    }
  };

  #show([kind, text]: Progress): void {
    const { current } = this.run;
    this.run.activity = text;
    const position = current && `[${this.#chosen.indexOf(current.id) + 1}/${this.#total()}] ${current.window}`;
    this.#options.status([position, text].filter(Boolean).join(': '), kind === 'step');
  }

  #total = (): number => Math.min(this.#results.size, this.#options.most ?? Number.POSITIVE_INFINITY);

  #displace(): void {
    const { stoppedAt } = this.run;
    if (stoppedAt !== undefined)
      this.update(stoppedAt, { outcome: 'SKIPPED', because: 'a point of another test failed late' });
    this.run.stoppedAt = undefined;
    this.run.isDisplaced = this.hasTimeForRun();
  }

  #interrupt(): void {
    const { current, activity } = this.run;
    this.run.isInterrupted = true;
    this.#runOut();
    if (current === undefined) return;
    this.update(current.id, { because: 'the time budget ran out during it' });
    this.raise({
      kind: 'not-tried',
      because: `The time budget ended a try before its result${activity ? ` (${activity})` : ''}. Point ${current.id}`,
    });
  }

  #noteUnconfirmed(difference: Unconfirmed): void {
    const isNews = !this.#unconfirmed.has(difference.point) && !this.#announced.has(difference.id);
    this.#unconfirmed.set(difference.point, difference);
    if (isNews) this.#options.recurred?.(difference);
  }

  #whyOpen({ because }: Unconfirmed): string {
    const cause = this.#budgetNote === undefined ? 'the run ended' : 'the time budget ran out';
    return `${because} That recurred, but ${cause} before it was confirmed: try this point alone, with --point`;
  }

  #asShown = (result: PointResult): PointResult => {
    const difference = this.#unconfirmed.get(result.id);
    if (difference === undefined || result.outcome !== 'SKIPPED') return result;
    return { ...result, outcome: 'INCONCLUSIVE', because: this.#whyOpen(difference) };
  };

  /** Shows a finding at once, and only once. */
  announce(anomaly: Anomaly): void {
    if (!this.#announced.has(anomaly.id ?? anomaly.point)) this.#options.found?.(anomaly);
    this.#announced.add(anomaly.id ?? anomaly.point);
  }

  update(id: string, change: Partial<PointResult>): void {
    const result = this.#results.get(id);
    if (result !== undefined) this.#results.set(id, { ...result, ...change });
  }

  /** Without a single point, there is no evidence for a pass. */
  #withEvidence(reasons: readonly string[]): readonly string[] {
    if (this.#budgetNote !== undefined && [...this.#results.keys()].every(this.#isOpen))
      return [...reasons, 'the time budget ran out before any point had a verdict'];
    const hasNone = reasons.length === 0 && !this.#hasPoints && !this.#options.list;
    return hasNone ? ['no point was tried, because the chosen actions have none: choose one that writes'] : reasons;
  }

  isShortened = (): boolean => this.#isShortened;

  /** Whether another run would get further than this one. */
  hasMore(): boolean {
    const hasProgress = this.run.stoppedAt !== undefined || this.run.passed.length > 0;
    return hasProgress && (this.#chosen.some(this.#isOpen) || (this.#hasUnplanned && this.#mayChooseMore()));
  }

  /** The start of a stack cannot be cut short. */
  hasTimeForRun = (): boolean => this.#hasTime(this.#startTime);

  sweep = (): Sweep => {
    const { concerns, account, notes, details } = this.#account;
    const hasUntried = this.#isShortened || this.#hasUnplanned || [...this.#results.keys()].some(this.#isOpen);
    // The totals show these, so they get no note.
    const untried = concernsOf('not-tried', hasUntried ? ['Some points were not tried'] : []);
    const { kind, doubts } = decide([...concerns, ...this.#concerns, ...untried]);
    return {
      partial: kind !== 'pass',
      ...(doubts.length > 0 && { doubts }),
      account,
      notes: [...reasonsOf(concerns), ...notes, ...reasonsOf(this.#concerns)].concat(this.#budgetNote ?? []),
      details,
      points: [...this.#results.values()].map(this.#asShown),
      ...(this.#hasUnplanned && { hasUnplanned: true }),
      ...(this.#budgetNote !== undefined && { isOutOfTime: true }),
      ...(this.#options.list && { isListing: true }),
    };
  };

  #isOpen = (id: string): boolean => this.#results.get(id)?.outcome === 'SKIPPED';

  #add({ id, action, call, fault, window }: PointInfo): void {
    if (!this.#results.has(id)) this.#results.set(id, { id, action, call, fault, window, outcome: 'SKIPPED' });
  }

  #note(id: string, tried: Tried, duration: Nanos): void {
    const { holds, finding, outcome, because, evidence, note, suspicion, onNewStack } = tried;
    this.run.current = undefined;
    if (outcome === 'PASS' && this.#unconfirmed.has(id)) this.#options.status('that difference is no finding', true);
    if (outcome !== 'SKIPPED') this.#unconfirmed.delete(id);
    if (note) this.raise({ kind: 'not-tried', because: `${note} Point ${id}` });
    if (suspicion) this.#account = withSuspicions(this.#account, [{ point: id, because: suspicion }]);
    if (onNewStack) this.postponed.set(id, onNewStack);
    // A postponed point loses the reason for which it was skipped.
    const { because: _, ...earlier } = this.#results.get(id) as PointResult;
    this.#results.set(id, {
      ...earlier,
      outcome,
      ...defined({ because, evidence }),
      milliseconds: Math.round(duration / 1e6),
    });
    if (finding !== undefined && isWrongData(finding) && !this.#options.keepGoing) this.#dropPairOf(id, finding);
    if (!holds) this.run.stoppedAt = id;
    if (finding !== undefined) this.announce(finding);
    else if (!holds)
      this.update(id, {
        outcome: 'INCONCLUSIVE',
        because: 'an invariant did not hold, but the fault is not known to be the cause',
      });
    else if (outcome === 'PASS') this.run.passed.push(id);
  }

  /** A pair with a finding needs no more stacks. */
  #dropPairOf(id: string, finding: Anomaly): void {
    const { action, fault } = this.#results.get(id) as PointResult;
    for (const other of this.#results.values()) {
      if (other.action !== action || other.fault !== fault || !this.postponed.has(other.id)) continue;
      this.postponed.delete(other.id);
      this.update(other.id, { because: `its pair has the finding ${finding.id}` });
    }
  }

  #hasTime(reserve: Nanos = 0): boolean {
    const hasTime = this.timeLeft() > reserve;
    if (!hasTime) this.#runOut();
    return hasTime;
  }

  #tallyOfPoints = (): Tally => {
    const tried = [...this.#results.values()].filter((result) => result.milliseconds !== undefined).length;
    return { unit: 'point', tried, left: this.#total() - tried };
  };

  #runOut(): void {
    const { test = 0, points } = this.#startedAt;
    const times = {
      budget: this.#options.budget ?? 0,
      elapsed: since(test),
      onPoints: points === undefined ? undefined : since(points) - this.timeOffBudget,
    };
    this.#isShortened = true;
    this.#budgetNote = budgetNote(times, this.#tally(), this.#hasUnplanned);
  }
}

const reasonsOf = (concerns: readonly Concern[]): string[] => [...new Set(concerns.map(({ because }) => because))];

function withSuspicions(account: Account, suspicions: readonly Suspicion[]): Account {
  if (suspicions.length === 0) return account;
  return {
    ...account,
    concerns: [...concernsOf('suspicion', suspicions.map(suspicionNote)), ...account.concerns],
    details: { ...account.details, suspicions: [...suspicions, ...suspicionsOf(account)] },
  };
}

/** Keeps track of which points are tried and how they end, over all runs of a test. It applies the shard and the budget. */

import { formatDuration } from '../core/measure/format.ts';
import { milliseconds, seconds } from '../core/model/define.ts';
import type { Nanos } from '../core/model/types.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import type { ExploreOptions, PointInfo, PointResult, Sweep } from '../core/test/points.ts';
import { defined } from '../core/util/defined.ts';
import { isServerError } from './check/findings.ts';
import type { Account } from './report/account.ts';
import type { PointTest, RunEvent, Supervisor, Tried } from './run.ts';

/** Taken early, because during a simulated run the global one gives virtual time. */
const realNow = performance.now.bind(performance);

const since = (start: number): Nanos => milliseconds(Math.round(realNow() - start));

export class Ledger implements Supervisor {
  run: { points: string[]; passed: string[]; rounds: number; current?: PointInfo | undefined; stoppedAt?: string } = {
    points: [],
    passed: [],
    rounds: 0,
  };
  /** By ID: the points that wait for a run of their own. */
  readonly postponed = new Map<string, PointTest['stages']>();
  readonly #options: ExploreOptions;
  readonly #actions: readonly string[] | undefined;
  readonly #results = new Map<string, PointResult>();
  readonly #notes: string[] = [];
  readonly #announced = new Set<string | undefined>();
  readonly #startedAt: { test?: number; points?: number } = {};
  #account: Account = { partial: false, account: [], notes: [], details: {} };
  /** The points of the earlier runs and of this one. */
  #chosen: string[] = [];
  #isShortened: boolean;
  /** On any shard. */
  #hasPoints = false;
  /** Set when the budget has run out. */
  #budgetNote: string | undefined;

  constructor(options: ExploreOptions, actions: readonly string[] | undefined, isShortened: boolean) {
    this.#actions = actions;
    this.#options = options;
    this.#isShortened = isShortened;
  }

  beginRun(): void {
    this.#startedAt.test ??= realNow();
    this.run = { points: [], passed: [], rounds: 0 };
  }

  choose(wanted: readonly PointInfo[], all: readonly PointInfo[], later: readonly PointInfo[]): readonly PointInfo[] {
    const { isOwn, list, most = Number.POSITIVE_INFINITY } = this.#options;
    const selected = wanted.filter(({ action }) => this.#actions?.includes(action) !== false);
    const own = selected.filter(({ id }) => isOwn(id));
    this.#hasPoints ||= selected.length > 0;
    const planned = [...own, ...later.filter(({ id }) => isOwn(id))];
    const shown = new Set(list ? planned.slice(0, most - this.#results.size) : planned);
    for (const point of all) if (shown.has(point)) this.#add(point);
    if (list) return [];
    const tried = [...this.#results.keys()].filter((id) => !this.#isOpen(id) || this.run.points.includes(id));
    const left = own.filter(({ id }) => this.#isOpen(id)).slice(0, Math.max(0, most - tried.length));
    this.#chosen = [...tried, ...left.map(({ id }) => id)];
    this.#isShortened ||= own.some(({ id }) => !this.#chosen.includes(id));
    return left;
  }

  extend = (point: PointInfo): boolean => {
    this.#add(point);
    const hasRoom = this.#chosen.length < (this.#options.most ?? Number.POSITIVE_INFINITY);
    if (hasRoom) this.#chosen.push(point.id);
    return hasRoom;
  };

  admit(point: PointInfo): boolean {
    if (!this.hasTime()) return false;
    this.#startedAt.points ??= realNow();
    this.run.points.push(point.id);
    this.run.current = point;
    return true;
  }

  admitRound(): boolean {
    const { list, most = Number.POSITIVE_INFINITY } = this.#options;
    const isAdmitted = list ? this.#results.size < most : this.#chosen.length < most && this.hasTime();
    if (isAdmitted) this.run.rounds++;
    else if (!list)
      this.#notes.push(
        'The other schedules, such as those for limits and caches, were not all planned. To try one alone, name it: --point <step>/at-limit',
      );
    this.#isShortened ||= !isAdmitted;
    return isAdmitted;
  }

  emit = (event: RunEvent): void => {
    if (event.type === 'closed') this.#account = event.account;
    else if (event.type === 'tried') this.#note(event.point.id, event.tried, event.duration);
    else {
      const [[kind, text], { current }] = [event.progress, this.run];
      const position = current && `[${this.#chosen.indexOf(current.id) + 1}/${this.#chosen.length}] ${current.window}`;
      this.#options.status([position, text].filter(Boolean).join(': '), kind === 'step');
    }
  };

  /** Shows a finding at once, and only once. */
  announce(anomaly: Anomaly): void {
    if (!this.#announced.has(anomaly.id ?? anomaly.point)) this.#options.found?.(anomaly);
    this.#announced.add(anomaly.id ?? anomaly.point);
  }

  update(id: string, change: Partial<PointResult>): void {
    this.#results.set(id, { ...(this.#results.get(id) as PointResult), ...change });
  }

  /** Without a single point, there is no evidence for a pass. */
  withEvidence(reasons: readonly string[]): readonly string[] {
    if (reasons.length === 0 && !this.#hasPoints && !this.#options.list)
      return ['no point was tried, because the chosen actions have none: choose one that writes'];
    const isTooLate = this.#budgetNote !== undefined && this.#chosen.every(this.#isOpen);
    return isTooLate ? [...reasons, 'the time budget left no time for a point'] : reasons;
  }

  isShortened = (): boolean => this.#isShortened;

  hasMore = (): boolean => this.#chosen.some(this.#isOpen) && this.hasTime();

  sweep = (): Sweep => ({
    ...this.#account,
    partial:
      this.#account.partial ||
      this.#notes.length > 0 ||
      this.#isShortened ||
      [...this.#results.keys()].some(this.#isOpen),
    points: [...this.#results.values()],
    notes: this.#account.notes.concat(this.#notes, this.#budgetNote ?? []),
    ...(this.#options.list && { isListing: true }),
  });

  #isOpen = (id: string): boolean => this.#results.get(id)?.outcome === 'SKIPPED';

  #add({ id, action, call, fault, window }: PointInfo): void {
    if (!this.#results.has(id)) this.#results.set(id, { id, action, call, fault, window, outcome: 'SKIPPED' });
  }

  #note(id: string, { holds, finding, outcome, because, evidence, note, onNewStack }: Tried, duration: Nanos): void {
    this.run.current = undefined;
    if (note) this.#notes.push(`${note} Point ${id}`);
    if (onNewStack) this.postponed.set(id, onNewStack);
    // A postponed point loses the reason for which it was skipped.
    const { because: _, ...earlier } = this.#results.get(id) as PointResult;
    this.#results.set(id, {
      ...earlier,
      outcome,
      ...defined({ because, evidence }),
      milliseconds: Math.round(duration / 1e6),
    });
    if (finding !== undefined && !isServerError(finding) && !this.#options.keepGoing) this.#dropPairOf(id, finding);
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
      if (other.action === action && other.fault === fault && this.postponed.delete(other.id))
        this.update(other.id, { because: `its pair has the finding ${finding.id}` });
    }
  }

  hasTime(): boolean {
    const [{ budget }, { test = 0, points }] = [this.#options, this.#startedAt];
    if (budget === undefined || since(test) < budget) return true;
    this.#isShortened = true;
    const left = this.#chosen.filter((id) => this.#results.get(id)?.milliseconds === undefined).length;
    const start = `The time budget of ${formatDuration(budget)} ran out`;
    if (points === undefined) {
      this.#budgetNote = `${start} during start-up and discovery, which took ${formatDuration(since(test))}: raise --budget to try the points`;
      return false;
    }
    if (left === 0) {
      this.#budgetNote = `${start} before all points were planned and tried: raise --budget to try the rest`;
      return false;
    }
    const rest = (since(points) * left) / (this.#chosen.length - left);
    const [minutes, shards] = [Math.ceil((since(test) + rest) / seconds(60)), Math.ceil(1 + rest / since(points))];
    this.#budgetNote = `${start}. The remaining ${left === 1 ? 'point' : `${left} points`} would take about ${Math.ceil(rest / seconds(60))} min: run all with --budget ${minutes}m, or in parts with --shard 1/${shards} and so on`;
    return false;
  }
}

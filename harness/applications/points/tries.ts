/** The points of `races` or `all-or-nothing` in one run, and what they have shown. */

import type { Anomaly } from '../../core/model/verdict.ts';
import { mapStrings } from '../../core/secrets/records.ts';
import { concernsOf } from '../../core/test/decide.ts';
import { groupsOf } from '../../core/util/groups.ts';
import { NotRewound } from '../changes/rewind.ts';
import { areStrangers } from './check/answers.ts';
import type { Assessment } from './check/assess.ts';
import { anomalyOfExit, fatalExitIn, hasUnanswered } from './check/exits.ts';
import { findingNotes, isWrongData } from './check/findings.ts';
import { type Confirmer, createConfirmer, suspicionOf, unconfirmed } from './confirm.ts';
import { Refusal } from './execute/flows.ts';
import { execute } from './execute/schedule.ts';
import { whyRefused } from './learn/pairs.ts';
import { type Execution, type FlowPoint, isRace } from './model.ts';
import { postponed } from './new-stack.ts';
import { wentOn } from './plan/all-or-nothing.ts';
import { needsNextHold } from './plan/holds.ts';
import { type Account, accountOfFlows, type Result } from './report/account.ts';
import { covering } from './report/finding.ts';
import { LeftOut, Stale } from './rewind/proof.ts';
import { roundsOf } from './rounds.ts';
import { type PointRound, type Run, type Stages, skipped, type Tried } from './run.ts';
import { Sightings } from './sightings.ts';
import { priorityOfHidden, type Subject, type Task } from './subject.ts';
import { isUsual, notInjected, tryFirst, type Watcher } from './try.ts';

type Outcome = Awaited<ReturnType<Stages<FlowPoint>['tryPoint']>>;

export class Tries {
  readonly subject: Subject;
  readonly #run: Run;
  readonly #isNamed: boolean;
  readonly #confirm: Confirmer;
  readonly #planned: FlowPoint[] = [];
  readonly #results = new Map<FlowPoint, Result>();
  readonly #sightings: Sightings;
  /** By ID: the findings about exits. */
  readonly #exits = new Map<string, Anomaly>();
  readonly #limits = new Map<string, number>();
  /** Why a rewind was given up. */
  readonly #leftOut = new Set<string>();
  /** The points that wait for `priorityOfHidden`. Undefined if no more are put off. */
  #hidden: FlowPoint[] | undefined;
  #ranOut: Refusal | undefined;

  constructor(run: Run, subject: Subject) {
    const { named = [], budget, most } = run.selection;
    this.subject = subject;
    this.#run = run;
    this.#isNamed = named.length > 0;
    this.#confirm = createConfirmer(subject.baselines);
    this.#sightings = new Sightings(run.recurred);
    if (budget !== undefined && most === undefined && !this.#isNamed) this.#hidden = [];
  }

  roundsFor(tasks: readonly Task[]): readonly PointRound<FlowPoint>[] {
    const rounds = roundsOf(this.subject, tasks, async (task) => {
      const points = await this.#whileRewindable(task.plan, () => []);
      this.#planned.push(...points);
      this.noteDoubts();
      return points;
    });
    const ofHidden: PointRound<FlowPoint> = {
      priority: priorityOfHidden,
      plan: async () => {
        const ordered = this.#hidden ?? [];
        this.#hidden = undefined;
        return { all: [], ordered };
      },
    };
    return [...rounds, ofHidden].sort((a, b) => a.priority - b.priority);
  }

  async tryPoint(point: FlowPoint): Promise<Outcome> {
    const { flows } = this.subject.baselines;
    const failed = this.#findings().find((other) => other.point.group === point.group && isWrongData(other.anomaly));
    if (failed !== undefined && isRace(point) && !this.#isNamed && !this.#run.selection.keepGoing)
      return skipped(`its pair has the finding ${failed.id}`);
    if (point.needsNewStack) return postponed(point, { flows, limits: this.#limits });
    const needs = flows.earlierExcept(point.schedule.before, []);
    if (this.#ranOut && needs.includes(this.#ranOut.operation.action)) return skipped(this.#ranOut.message);
    try {
      const outcome = await this.#whileRewindable(
        () => this.#tryHere(point),
        (because) => this.#givenUp(point, because),
      );
      return { ...outcome, holds: await this.#run.executor.settle() };
    } catch (error) {
      if (!(error instanceof Refusal) || !isRace(point)) throw error;
      // The search for a limit is still worth a try.
      if (!point.variant?.setup) {
        this.#ranOut = error;
        this.#run.ranOut();
      }
      if (!point.variant && !point.unless) this.#run.inconclusive.add(error.message);
      return this.#unstaged(point, whyRefused(error.operation));
    }
  }

  noteDoubts(): void {
    for (const doubt of this.subject.doubts()) this.#run.inconclusive.add(doubt);
  }

  finish(): void {
    this.noteDoubts();
    if (this.#results.size === 0) for (const reason of this.#leftOut) this.#run.inconclusive.add(reason);
    this.#run.note(findingNotes.compared, { points: this.#results.size });
  }

  account(): Account {
    const { subject } = this;
    const results = new Map([...this.#sightings.asSuspicions(), ...this.#results]);
    const ofFlows = accountOfFlows(subject.baselines.flows, subject.steps(), results);
    const { mask } = this.#run.executor.controls;
    const { concerns, ...texts } = subject.account(this.#planned);
    const own = mapStrings(texts, mask);
    const ownConcerns = concerns.map(({ kind, because }) => ({ kind, because: mask(because) }));
    const leftOut = [...this.#leftOut].map((reason) => mask(`Some points were not tried, because ${reason}`));
    return {
      concerns: [...ownConcerns, ...concernsOf('not-tried', leftOut), ...ofFlows.concerns],
      account: [...ofFlows.account, ...own.account],
      notes: [...own.notes, ...ofFlows.notes],
      details: { ...ofFlows.details, ...own.details },
    };
  }

  async #tryHere(point: FlowPoint): Promise<Omit<Outcome, 'holds'>> {
    const { baselines } = this.subject;
    // A point that is left out gets no line in the log.
    await baselines.flows.rewinding?.prepare(point.schedule);
    this.#run.executor.progress(['step', '']);
    const earlier = this.#differenceAt(point);
    const watch: Watcher = (assessment) => this.#sightings.add(point, assessment);
    const { point: asTried, first } = await tryFirst(baselines, point, watch);
    // A prepared state may not come about again, as when a read writes only once a minute.
    if (first === notInjected && point.variant) return this.#unstaged(point, first);
    if (typeof first === 'string') return { ...this.#givenUp(point, first), outcome: 'INCONCLUSIVE', evidence: [] };
    if (point.variant && first.kind !== 'same' && areStrangers(first.tried))
      return this.#unstaged(point, 'the visitor has no cookie yet, so each request starts a session');
    if (this.#hidden !== undefined && first.kind === 'hidden' && first.wrongAnswer === undefined) {
      this.#hidden.push(point);
      this.#results.set(point, suspicionOf(point, first, 'hidden'));
      return skipped('its difference waits for the likelier points');
    }

    const evidence = [first.tried.injected?.evidence ?? 'the request was sent twice'];
    const exit = await this.#confirmExit(asTried, first.tried);
    // A request that the exit cut off may or may not have done its work, so the data shows no race.
    if (exit !== undefined && isRace(point) && hasUnanswered(first.tried)) {
      this.#sightings.close(point);
      return { evidence, outcome: 'FAIL', because: `the finding ${exit.id}`, finding: exit };
    }

    // The try may have begun again, because it was put off or a rewind stopped working.
    const isGone = earlier !== undefined && isUsual(first);
    const result = isGone ? suspicionOf(point, earlier, 'once') : await this.#confirm(asTried, first, watch);
    this.#results.set(point, result);
    this.#sightings.close(point);
    if (result.kind === 'finding') {
      return { evidence, outcome: 'FAIL', because: `the finding ${result.id}`, finding: this.#noteFinding(result.id) };
    }
    if (result.kind === 'inconclusive') return { evidence, outcome: 'INCONCLUSIVE', because: result.because };
    if (exit !== undefined) return { evidence, outcome: 'FAIL', because: `the finding ${exit.id}`, finding: exit };
    const needsMore = !this.#isNamed && (isRace(point) ? needsNextHold(point, first.tried) : wentOn(first.tried));
    return {
      evidence,
      outcome: 'PASS',
      more: needsMore ? this.#planned.filter(({ unless }) => unless === point.id) : [],
    };
  }

  /** An exit that does not recur leaves the run inconclusive, as in any other test. */
  async #confirmExit(point: FlowPoint, tried: Execution): Promise<Anomaly | undefined> {
    const { acceptedCrashes } = this.#run.executor.application;
    const exit = fatalExitIn(tried, acceptedCrashes);
    if (exit === undefined) return undefined;
    const anomaly = anomalyOfExit(point, tried, exit);
    if (this.#exits.has(anomaly.id)) return this.#exits.get(anomaly.id);
    const again = await execute(this.subject.baselines.flows, point.schedule, { point });
    if (fatalExitIn(again, acceptedCrashes)?.node !== exit.node) return undefined;
    this.#exits.set(anomaly.id, anomaly);
    this.#run.note(findingNotes.finding, anomaly);
    return anomaly;
  }

  /** Begins again if a rewind stops working. That ends, because the restore methods get used up. */
  async #whileRewindable<Value>(work: () => Promise<Value>, otherwise: (because: string) => Value): Promise<Value> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (error instanceof LeftOut || error instanceof NotRewound) {
          this.#leftOut.add(error.message);
          return otherwise(error.message);
        }
        if (!(error instanceof Stale)) throw error;
        this.subject.baselines.forget();
      }
    }
  }

  #findings = () =>
    [...this.#results].flatMap(([point, result]) => (result.kind === 'finding' ? { ...result, point } : []));

  /** Notes the finding with its first sentence, and with all pairs that have shown it so far. */
  #noteFinding(id: string): Anomaly {
    const same = this.#findings().filter((other) => other.id === id);
    const points = groupsOf(same, ({ point }) => point.group).map(([{ point }]) => point);
    const anomaly = covering(same[0]?.anomaly as Anomaly, points);
    this.#run.note(findingNotes.finding, anomaly);
    return anomaly;
  }

  /** What earlier tries of the point have shown. A single kill may only have ended the session. */
  #differenceAt(point: FlowPoint): Assessment | undefined {
    const sighting = this.#sightings.at(point);
    return point.fault === 'kill-after' && sighting?.count === 1 ? undefined : sighting?.last;
  }

  #givenUp(point: FlowPoint, cause: string): Tried {
    const seen = this.#differenceAt(point);
    this.#sightings.close(point);
    if (seen === undefined) return skipped(cause);
    return { holds: true, outcome: 'INCONCLUSIVE', because: unconfirmed(point, seen, cause).because };
  }

  #unstaged({ schedule: { requests }, variant }: FlowPoint, because: string): Tried {
    this.subject.baselines.flows.unstaged.push({ requests, variant, because });
    return this.#isNamed ? { holds: true, outcome: 'INCONCLUSIVE', because } : skipped(because);
  }
}

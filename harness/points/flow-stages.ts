/** The stages of `races` and `all-or-nothing`: learns their subject, plans its tasks, and tries their points. */

import type { Anomaly } from '../core/model/verdict.ts';
import { mapStrings } from '../core/secrets/records.ts';
import { groupsOf } from '../core/util/groups.ts';
import { memoized } from '../core/util/memoized.ts';
import type { Observer } from '../service/changes/observer.ts';
import { NotRewound } from '../service/changes/rewind.ts';
import { areStrangers } from './check/answers.ts';
import { findingNotes, isServerError } from './check/findings.ts';
import { createConfirmer, suspicionOf } from './confirm.ts';
import type { Executor } from './execute/executor.ts';
import { Refusal } from './execute/flows.ts';
import { observerOf } from './learn/flows.ts';
import { whyRefused } from './learn/pairs.ts';
import { type FlowPoint, isRace } from './model.ts';
import { postponed } from './new-stack.ts';
import { wentOn } from './plan/all-or-nothing.ts';
import { needsNextHold } from './plan/holds.ts';
import { learnSuite } from './recorded/subject.ts';
import { type Account, accountOfFlows, type Result } from './report/account.ts';
import { covering, sentenceOf } from './report/finding.ts';
import { LeftOut, Stale } from './rewind/proof.ts';
import { roundsOf } from './rounds.ts';
import { type Round, type Run, type Stages, skipped, type Tried } from './run.ts';
import { priorityOfHidden, type Subject, type Task } from './subject.ts';
import { isUsual, notInjected, tryFirst } from './try.ts';
import { learnWritten } from './written.ts';

export type TasksOf = (subject: Subject) => readonly Task[];

type Outcome = Awaited<ReturnType<Stages<FlowPoint>['tryPoint']>>;

/** Tests on one stack have one executor, and learn only once. */
const sharedBy = memoized((_: Executor): { subject?: Promise<Subject>; observer?: Observer } => ({}));

function subjectOf({ executor, selection }: Run): Promise<Subject> {
  const shared = sharedBy(executor);
  async function observe(): Promise<Observer> {
    shared.observer = await observerOf(executor);
    return shared.observer;
  }
  shared.subject ??= executor.application.suite
    ? observe().then((observer) => learnSuite(executor, observer, selection))
    : learnWritten(executor, observe, selection);
  return shared.subject;
}

export function stagesOf(run: Run, tasksOf: TasksOf): Stages<FlowPoint> {
  let tries: Tries | undefined;
  return {
    async learn() {
      tries = new Tries(run, await subjectOf(run));
      for (const doubt of tries.subject.doubts) run.inconclusive.add(doubt);
      return run.executor.settle();
    },
    plan: async () => ({ all: [], ordered: [] }),
    rounds: () => tries?.roundsFor(tasksOf(tries.subject)) ?? [],
    named(given, points) {
      const id = tries?.subject.currentId(given);
      return points.filter(
        (point) => point.id === id || (point.variant && id === `${point.action}/${point.variant.name}`),
      );
    },
    tryPoint: (point) => (tries as Tries).tryPoint(point),
    async finish() {
      tries?.finish();
      return true;
    },
    close() {
      sharedBy(run.executor).observer?.close();
      return tries?.account();
    },
  };
}

/** The points of one test in one run, and what they have shown. */
class Tries {
  readonly subject: Subject;
  readonly #run: Run;
  readonly #isNamed: boolean;
  readonly #confirm: ReturnType<typeof createConfirmer>;
  readonly #planned: FlowPoint[] = [];
  readonly #results = new Map<FlowPoint, Result>();
  /** The sentence of each point whose first try differed. */
  readonly #differences = new Map<FlowPoint, string>();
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
    if (budget !== undefined && most === undefined && !this.#isNamed) this.#hidden = [];
  }

  roundsFor(tasks: readonly Task[]): readonly Round<FlowPoint>[] {
    const rounds = roundsOf(this.subject, tasks, async (task) => {
      const points = await this.#whileRewindable(task.plan, () => []);
      this.#planned.push(...points);
      return points;
    });
    const ofHidden: Round<FlowPoint> = {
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
    const failed = this.#findings().find((other) => other.point.group === point.group && !isServerError(other.anomaly));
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

  finish(): void {
    if (this.#results.size === 0) for (const reason of this.#leftOut) this.#run.inconclusive.add(reason);
    this.#run.note(findingNotes.compared, { points: this.#results.size });
  }

  account(): Account {
    const { subject } = this;
    const ofFlows = accountOfFlows(subject.baselines.flows, subject.steps(), this.#results);
    const { mask } = this.#run.executor.controls;
    const own = mapStrings(subject.account(), mask);
    const leftOut = [...this.#leftOut].map((reason) => mask(`Some points were not tried, because ${reason}`));
    return {
      partial: own.partial || ofFlows.partial || leftOut.length > 0,
      account: [...ofFlows.account, ...own.account],
      notes: [...own.notes, ...leftOut, ...ofFlows.notes],
      details: { ...ofFlows.details, ...own.details },
    };
  }

  async #tryHere(point: FlowPoint): Promise<Omit<Outcome, 'holds'>> {
    this.#run.executor.progress(['step', '']);
    const { point: asTried, first } = await tryFirst(this.subject.baselines, point);
    // A prepared state may not come about again, as when a read writes only once a minute.
    if (first === notInjected && point.variant) return this.#unstaged(point, first);
    if (typeof first === 'string') return { outcome: 'INCONCLUSIVE', because: first, evidence: [] };
    if (point.variant && first.kind !== 'same' && areStrangers(first.tried))
      return this.#unstaged(point, 'the visitor has no cookie yet, so each request starts a session');
    if (this.#hidden !== undefined && first.kind === 'hidden' && first.wrongAnswer === undefined) {
      this.#hidden.push(point);
      this.#results.set(point, suspicionOf(point, first, 'hidden'));
      return skipped('its difference waits for the likelier points');
    }
    // A kill may only have ended the session.
    if (!isUsual(first) && point.fault !== 'kill-after') this.#differences.set(point, sentenceOf(point, first));

    const result = await this.#confirm(asTried, first);
    this.#results.set(point, result);
    const evidence = [first.tried.injected?.evidence ?? 'the request was sent twice'];
    if (result.kind === 'finding') {
      return { evidence, outcome: 'FAIL', because: `the finding ${result.id}`, finding: this.#noteFinding(result.id) };
    }
    if (result.kind === 'inconclusive') return { evidence, outcome: 'INCONCLUSIVE', because: result.because };
    const needsMore = !this.#isNamed && (isRace(point) ? needsNextHold(point, first.tried) : wentOn(first.tried));
    return {
      evidence,
      outcome: 'PASS',
      more: needsMore ? this.#planned.filter(({ unless }) => unless === point.id) : [],
    };
  }

  /** Begins again if a rewind stops working. That ends, because the ways back get used up. */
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

  #givenUp(point: FlowPoint, because: string): Tried {
    const seen = this.#differences.get(point);
    if (seen === undefined) return skipped(because);
    return { holds: true, outcome: 'INCONCLUSIVE', because: `${seen} That could not be confirmed, because ${because}` };
  }

  #unstaged({ schedule: { requests }, variant }: FlowPoint, because: string): Tried {
    this.subject.baselines.flows.unstaged.push({ requests, variant, because });
    return this.#isNamed ? { holds: true, outcome: 'INCONCLUSIVE', because } : skipped(because);
  }
}

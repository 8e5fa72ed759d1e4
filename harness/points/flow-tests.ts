/** `races` and `all-or-nothing` need no invariant. The application, run serially and without faults, is its own specification. */

import type { Anomaly } from '../core/model/verdict.ts';
import { mapStrings } from '../core/secrets/records.ts';
import { groupsOf } from '../core/util/groups.ts';
import { memoized } from '../core/util/memoized.ts';
import type { Observer } from '../service/changes/observer.ts';
import { NotRewound } from '../service/changes/rewind.ts';
import { checkerOf } from '../service/invariants/checker.ts';
import { areStrangers } from './check/answers.ts';
import { blaming } from './check/blame.ts';
import { findingNotes, findingsChecker, isServerError } from './check/findings.ts';
import { withCheckable } from './check/invariants.ts';
import { createConfirmer, isUsual, notInjected, tryFirst } from './confirm.ts';
import type { Executor } from './execute/executor.ts';
import { Refusal } from './execute/flows.ts';
import type { Baselines } from './learn/baselines.ts';
import { firstStepsOf, observerOf } from './learn/flows.ts';
import { whyRefused } from './learn/pairs.ts';
import { type FlowPoint, isRace } from './model.ts';
import { postponed } from './new-stack.ts';
import { wentOn } from './plan/all-or-nothing.ts';
import { needsNextHold } from './plan/holds.ts';
import { learnSuite } from './recorded/subject.ts';
import { accountOfFlows, type Result } from './report/account.ts';
import { covering, sentenceOf } from './report/finding.ts';
import { LeftOut, Stale } from './rewind/proof.ts';
import { roundsOf } from './rounds.ts';
import { type PointTest, type Run, type Stages, skipped, type Tried } from './run.ts';
import type { Points, Subject, Task } from './subject.ts';
import { learnWritten } from './written.ts';

type TasksOf = (subject: Subject) => readonly Task[];

export const races = testOf(
  {
    name: 'races',
    title: 'with two steps at once',
    about: 'Two steps that overlap must end as they do one after the other',
  },
  (subject) => subject.races,
);

export const allOrNothing = testOf(
  {
    name: 'all-or-nothing',
    title: 'with a fault inside each step',
    about: 'After a fault, a step has its whole effect or none',
  },
  (subject) => subject.faults,
);

function testOf(names: Pick<PointTest, 'name' | 'title' | 'about'>, tasksOf: TasksOf): PointTest {
  return {
    ...names,
    isDefault: true,
    appliesTo: (application) => application.suite !== undefined || firstStepsOf(application).length > 0,
    observesChanges: true,
    checkers(given) {
      const application = withCheckable(given);
      return [
        findingsChecker(names.name),
        ...application.invariants.map((invariant) => blaming(checkerOf(invariant), application)),
      ];
    },
    narrow: withCheckable,
    stages: (run) => stagesOf(run, tasksOf),
  };
}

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

function stagesOf(run: Run, tasksOf: TasksOf): Stages<FlowPoint> {
  const { executor, inconclusive } = run;
  const { named = [], keepGoing } = run.selection;
  const all: FlowPoint[] = [];
  const limits = new Map<string, number>();
  let ranOut: Refusal | undefined;
  let leftOut: string | undefined;
  const results = new Map<FlowPoint, Result>();
  const unconfirmed = new Map<FlowPoint, string>();
  const findings = () =>
    [...results].flatMap(([point, result]) => (result.kind === 'finding' ? { ...result, point } : []));
  let subject: Subject | undefined;
  let baselines: Baselines;
  let confirm: ReturnType<typeof createConfirmer>;

  /** Notes the finding with its first sentence, and with all pairs that have shown it so far. */
  function noteFinding(id: string): Anomaly {
    const same = findings().filter((other) => other.id === id);
    const points = groupsOf(same, ({ point }) => point.group).map(([{ point }]) => point);
    const anomaly = covering(same[0]?.anomaly as Anomaly, points);
    run.note(findingNotes.finding, anomaly);
    return anomaly;
  }

  /** Begins again if a rewind stops working. That ends, because each time a way back is used up. */
  async function whileRewindable<Value>(
    work: () => Promise<Value>,
    otherwise: (because: string) => Value,
  ): Promise<Value> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (error instanceof LeftOut || error instanceof NotRewound) {
          leftOut = error.message;
          return otherwise(error.message);
        }
        if (!(error instanceof Stale)) throw error;
        baselines.forget();
      }
    }
  }

  async function plan(task: Task): Points {
    const points = await whileRewindable(task.plan, () => []);
    all.push(...points);
    return points;
  }

  function givenUp(point: FlowPoint, because: string): Tried {
    const seen = unconfirmed.get(point);
    if (seen === undefined) return skipped(because);
    return { holds: true, outcome: 'INCONCLUSIVE', because: `${seen} That could not be confirmed, because ${because}` };
  }

  function unstaged({ schedule: { requests }, variant }: FlowPoint, because: string): Tried {
    baselines.flows.unstaged.push({ requests, variant, because });
    return named.length > 0 ? { holds: true, outcome: 'INCONCLUSIVE', because } : skipped(because);
  }

  async function tryHere(point: FlowPoint): ReturnType<Stages<FlowPoint>['tryPoint']> {
    executor.progress(['step', '']);
    const { point: asTried, first } = await tryFirst(baselines, point);
    // A prepared state may not come about again, as when a read writes only once a minute.
    if (first === notInjected && point.variant) return { ...unstaged(point, first), holds: await executor.settle() };
    if (typeof first === 'string')
      return { holds: await executor.settle(), outcome: 'INCONCLUSIVE', because: first, evidence: [] };
    if (point.variant && first.kind !== 'same' && areStrangers(first.tried))
      return {
        ...unstaged(point, 'the visitor has no cookie yet, so each request starts a session'),
        holds: await executor.settle(),
      };
    // A kill may only have ended the session.
    if (!isUsual(first) && point.fault !== 'kill-after') unconfirmed.set(point, sentenceOf(point, first));
    const result = await confirm(asTried, first);
    results.set(point, result);
    const finding = result.kind === 'finding' ? noteFinding(result.id) : undefined;
    const tried = {
      holds: await executor.settle(),
      evidence: [first.tried.injected?.evidence ?? 'the request was sent twice'],
    };
    if (finding !== undefined) return { ...tried, outcome: 'FAIL', because: `the finding ${finding.id}`, finding };
    if (result.kind === 'inconclusive') return { ...tried, outcome: 'INCONCLUSIVE', because: result.because };
    const needsMore = named.length === 0 && (isRace(point) ? needsNextHold(point, first.tried) : wentOn(first.tried));
    return { ...tried, outcome: 'PASS', more: needsMore ? all.filter(({ unless }) => unless === point.id) : [] };
  }

  return {
    async learn() {
      subject = await subjectOf(run);
      ({ baselines } = subject);
      confirm = createConfirmer(baselines);
      for (const doubt of subject.doubts) inconclusive.add(doubt);
      return executor.settle();
    },
    plan: async () => ({ all: [], ordered: [] }),
    rounds: () => (subject ? roundsOf(subject, tasksOf(subject), plan) : []),
    named(given, points) {
      const id = subject?.currentId(given);
      return points.filter(
        (point) => point.id === id || (point.variant && id === `${point.action}/${point.variant.name}`),
      );
    },
    async tryPoint(point) {
      const failed = findings().find((other) => other.point.group === point.group && !isServerError(other.anomaly));
      if (failed !== undefined && isRace(point) && named.length === 0 && !keepGoing)
        return skipped(`its pair has the finding ${failed.id}`);
      if (point.needsNewStack) return postponed(point, { flows: baselines.flows, limits });
      const needs = baselines.flows.earlierExcept(point.schedule.before, []);
      if (ranOut && needs.includes(ranOut.operation.action)) return skipped(ranOut.message);
      return whileRewindable(
        () => tryHere(point),
        (because) => givenUp(point, because),
      ).catch((error: unknown) => {
        if (!(error instanceof Refusal) || !isRace(point)) throw error;
        // The search for a limit is still worth a try.
        if (!point.variant?.setup) ranOut = error;
        if (!point.variant?.setup) run.ranOut();
        if (!point.variant && !point.unless) inconclusive.add(error.message);
        return unstaged(point, whyRefused(error.operation));
      });
    },
    async finish() {
      if (results.size === 0 && leftOut !== undefined) inconclusive.add(leftOut);
      run.note(findingNotes.compared, { points: results.size });
      return true;
    },
    close() {
      sharedBy(executor).observer?.close();
      if (subject === undefined) return undefined;
      const ofFlows = accountOfFlows(baselines.flows, subject.steps(), results);
      const own = mapStrings(subject.account(), executor.controls.mask);
      return {
        partial: own.partial || ofFlows.partial || leftOut !== undefined,
        account: [...ofFlows.account, ...own.account],
        notes: [...own.notes, ...(leftOut ? [`Some points were not tried, because ${leftOut}`] : []), ...ofFlows.notes],
        details: { ...ofFlows.details, ...own.details },
      };
    },
  };
}

/** `races` and `all-or-nothing` need no invariant. The application, run serially and without faults, is its own specification. */

import { isSql } from '../core/calls/transactions.ts';
import { serviceOf } from '../core/faults/topology.ts';
import type { Anomaly } from '../core/model/verdict.ts';
import { groupsOf } from '../core/util/groups.ts';
import { checkerOf } from '../service/invariants/checker.ts';
import { statementOf } from './calls/traffic.ts';
import { areStrangers } from './check/answers.ts';
import { blaming } from './check/blame.ts';
import { findingNotes, findingsChecker, isServerError } from './check/findings.ts';
import { withCheckable } from './check/invariants.ts';
import { createConfirmer, notInjected, tryOnce } from './confirm.ts';
import { FlowRunner, Refusal } from './execute/flows.ts';
import { Baselines } from './learn/baselines.ts';
import { firstUsePoints } from './learn/first-use.ts';
import { firstStepsOf, ignoreChanges, learnFlow, observerOf, warmUpFlows } from './learn/flows.ts';
import { limitPoints } from './learn/limits.ts';
import { earlyPoints, latePoints, readPoints, reversedPoints, type Staging, whyRefused } from './learn/pairs.ts';
import { type FlowPoint, injectionOf, isRace, type StepProfile } from './model.ts';
import { postponed } from './new-stack.ts';
import { faultPoints, repeatPoint, wentOn } from './plan/all-or-nothing.ts';
import { needsNextHold } from './plan/holds.ts';
import { byGroup } from './plan/order.ts';
import { pairsOf } from './plan/races.ts';
import { accountOfFlows, type Result } from './report/account.ts';
import { covering } from './report/finding.ts';
import { type PointTest, type Run, type Stages, skipped, type Tried } from './run.ts';

/** Plans some points, which may take requests. */
type Task = () => Promise<readonly FlowPoint[]>;

/** Returns the tasks of each round, the likeliest round first. `stagings` has one entry for each flow. */
type Planner = (stagings: readonly Staging[], flows: FlowRunner, isNamed: boolean) => readonly (readonly Task[])[];

export const races = testOf(
  {
    name: 'races',
    title: 'with two steps at once',
    about: 'Two steps that overlap must end as they do one after the other',
  },
  (stagings, flows, isNamed) => {
    const each = <Item>(
      itemsOf: (steps: Staging['steps']) => readonly Item[],
      plan: (staging: Staging, item: Item) => ReturnType<Task>,
    ) =>
      stagings.flatMap((staging) =>
        itemsOf(staging.steps).map(
          (item): Task =>
            () =>
              plan(staging, item),
        ),
      );
    const readsOf = ([first]: Staging['steps']) =>
      (first ? flows.stepsAround(first.step) : []).flatMap((step) => flows.writingReads.get(step) ?? []);
    const firstUses = firstUsePoints(flows);
    return [
      each(pairsOf, earlyPoints),
      [
        ...each(readsOf, readPoints),
        ...each((steps) => steps, reversedPoints),
        ...each(pairsOf, latePoints),
        async () => firstUses,
      ],
      // The search for a limit may use up seeded data. So it comes last, and a step comes before those that it needs.
      ...each(
        (steps) => steps.toReversed(),
        (staging, step) => limitPoints(staging, step, isNamed),
      ).map((task) => [task]),
    ];
  },
);

export const allOrNothing = testOf(
  {
    name: 'all-or-nothing',
    title: 'with a fault inside each step',
    about: 'After a fault, a step has its whole effect or none',
  },
  (stagings, { executor }) => [
    stagings.map(
      ({ steps, isWanted }) =>
        async () =>
          steps
            .filter(({ step }) => isWanted(step))
            .flatMap((profile) => [
              ...(executor.isIdempotent(profile.step) ? [repeatPoint(profile)] : []),
              ...faultPoints(profile, executor.controls.cluster.nodes.map(serviceOf)),
            ]),
    ),
  ],
);

function testOf(names: Pick<PointTest, 'name' | 'title' | 'about'>, planner: Planner): PointTest {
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
    stages: (run) => stagesOf(run, planner),
  };
}

function stagesOf({ executor, selection, inconclusive }: Run, planner: Planner): Stages<FlowPoint> {
  const { named = [], actions, keepGoing } = selection;
  const isWanted = (step: string, ending = ''): boolean =>
    actions?.includes(step) !== false &&
    (named.length === 0 ||
      named.some((id) => id.startsWith(`${step}/`) && (id.endsWith(ending) || ending.endsWith(id.slice(step.length)))));
  const all: FlowPoint[] = [];
  const limits = new Map<string, number>();
  let rounds: ReturnType<Planner> = [];
  let ranOut: Refusal | undefined;
  const byFlow: (readonly StepProfile[])[] = [];
  const results = new Map<FlowPoint, Result>();
  const findings = () =>
    [...results].flatMap(([point, result]) => (result.kind === 'finding' ? { ...result, point } : []));
  let flows: FlowRunner | undefined;
  let baselines: Baselines;
  let confirm: ReturnType<typeof createConfirmer>;

  /** Notes the finding with its first sentence, and with all pairs that have shown it so far. */
  function noteFinding(id: string): Anomaly {
    const same = findings().filter((other) => other.id === id);
    const points = groupsOf(same, ({ point }) => point.group).map(([{ point }]) => point);
    const anomaly = covering(same[0]?.anomaly as Anomaly, points);
    executor.note(findingNotes.finding, anomaly);
    return anomaly;
  }

  async function planRound(tasks: readonly Task[]) {
    const points: FlowPoint[] = [];
    for (const task of tasks) points.push(...(await task()));
    all.push(...points);
    const ofReads = new Set(
      [...baselines.flows.writingReads.values()].flatMap(({ calls }) => calls.filter(isSql).map(statementOf)),
    );
    /** A write that reads make too, such as the time of the last login, is not the step's own work. */
    function isRoutine(point: FlowPoint): boolean {
      const site = isRace(point) ? injectionOf(point)?.site : undefined;
      return site !== undefined && ofReads.has(statementOf(site.write ?? site.call));
    }
    return {
      all: points,
      ordered: byGroup(
        points.filter(({ unless }) => unless === undefined),
        isRoutine,
      ),
    };
  }

  function unstaged({ schedule: { requests }, variant }: FlowPoint, because: string): Tried {
    baselines.flows.unstaged.push({ requests, variant, because });
    return named.length > 0 ? { holds: true, outcome: 'INCONCLUSIVE', because } : skipped(because);
  }

  async function tryHere(point: FlowPoint): ReturnType<Stages<FlowPoint>['tryPoint']> {
    executor.progress(['step', '']);
    const first = await tryOnce(baselines, point);
    // A prepared state may not come about again, as when a read writes only once a minute.
    if (first === notInjected && point.variant) return { ...unstaged(point, first), holds: await executor.settle() };
    if (typeof first === 'string')
      return { holds: await executor.settle(), outcome: 'INCONCLUSIVE', because: first, evidence: [] };
    if (point.variant && first.kind !== 'same' && areStrangers(first.tried))
      return {
        ...unstaged(point, 'the visitor has no cookie yet, so each request starts a session'),
        holds: await executor.settle(),
      };
    const result = await confirm(point, first);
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
      const firstSteps = firstStepsOf(executor.application);
      executor.progress(['step', 'running the flows without faults']);
      const pause = await warmUpFlows(executor, firstSteps);
      flows = new FlowRunner(executor, await observerOf(executor));
      baselines = new Baselines(flows);
      confirm = createConfirmer(baselines);
      await executor.wait(pause, 'changes that need no request');
      await ignoreChanges(flows);
      for (const first of firstSteps) byFlow.push(await learnFlow(flows, first, pause, inconclusive));
      if (byFlow.flat().length + inconclusive.size === 0) inconclusive.add('no flow has a step that writes');
      rounds = planner(
        byFlow.map((steps) => ({ steps, baselines, isWanted })),
        flows,
        named.length > 0,
      );
      return executor.settle();
    },
    async plan() {
      const planned = await planRound(rounds[0] ?? []);
      for (const { step, tables } of byFlow.flat()) {
        if (named.length > 0 || !isWanted(step) || all.some((point) => point.action === step && injectionOf(point)))
          continue;
        inconclusive.add(
          `\`${step}\` changes \`${[...tables].join('`, `')}\`, but has no point, because no commit of its writes was seen. Test it with an invariant`,
        );
      }
      return planned;
    },
    rounds: () => rounds.slice(1).map((tasks, index) => ({ priority: index + 1, plan: () => planRound(tasks) })),
    named: (id, points) =>
      points.filter((point) => point.id === id || (point.variant && id === `${point.action}/${point.variant.name}`)),
    async tryPoint(point) {
      const failed = findings().find((other) => other.point.group === point.group && !isServerError(other.anomaly));
      if (failed !== undefined && isRace(point) && named.length === 0 && !keepGoing)
        return skipped(`its pair has the finding ${failed.id}`);
      if (point.needsNewStack) return postponed(point, { flows: baselines.flows, limits });
      const needs = baselines.flows.earlierExcept(point.schedule.before, []);
      if (ranOut && needs.includes(ranOut.operation.action)) return skipped(ranOut.message);
      return tryHere(point).catch((error: unknown) => {
        if (!(error instanceof Refusal) || !isRace(point)) throw error;
        // The search for a limit is still worth a try.
        if (!point.variant?.setup) ranOut = error;
        if (!point.variant && !point.unless) inconclusive.add(error.message);
        return unstaged(point, whyRefused(error.operation));
      });
    },
    async finish() {
      executor.note(findingNotes.compared, { points: results.size });
      return true;
    },
    close() {
      flows?.observer.close();
      return flows && accountOfFlows(flows, byFlow.flat(), results);
    },
  };
}

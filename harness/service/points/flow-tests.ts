/** `races` and `all-or-nothing` need no invariant. The application, run serially and without faults, is its own specification. */

import { serviceOf } from '../../core/faults/topology.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { Anomaly } from '../../core/model/verdict.ts';
import { createDataMask } from '../../core/secrets/data.ts';
import { groupsOf } from '../../core/util/groups.ts';
import type { Application } from '../actions/workload.ts';
import { type Observer, observe } from '../changes/observer.ts';
import { checkerOf } from '../invariants/checker.ts';
import { toJson } from '../json.ts';
import { blaming } from './check/blame.ts';
import { findingNotes, findingsChecker } from './check/findings.ts';
import { withCheckable } from './check/invariants.ts';
import { createConfirmer, tryOnce } from './confirm.ts';
import type { Executor } from './execute/executor.ts';
import { FlowRunner } from './execute/flows.ts';
import { Baselines } from './learn/baselines.ts';
import { ignoreChanges, learnFlow, warmUpFlows } from './learn/flows.ts';
import { type FlowPoint, injectionOf, isRace, type StepProfile } from './model.ts';
import { faultPoints, repeatPoint, wentOn } from './plan/all-or-nothing.ts';
import { byGroup } from './plan/order.ts';
import { endingOf, pairsOf, racePoints, sidesOf } from './plan/races.ts';
import { accountOfFlows, type Result } from './report/account.ts';
import { covering } from './report/finding.ts';
import type { PointTest, Run, Stages } from './run.ts';

/** @param isWanted whether the user's selection may have a point of this step whose ID ends like this */
type Planner = (
  steps: readonly StepProfile[],
  baselines: Baselines,
  isWanted: (step: string, ending?: string) => boolean,
) => Promise<readonly FlowPoint[]>;

export const races = testOf(
  {
    name: 'races',
    title: 'with two steps at once',
    about: 'Two steps that overlap must end as they do one after the other',
  },
  async (steps, baselines, isWanted) => {
    const points: FlowPoint[] = [];
    for (const pair of pairsOf(steps)) {
      const sides = sidesOf(pair).filter((side) => isWanted(pair.steps[side].step, endingOf(pair, side)));
      const early = sides.length > 0 && (await baselines.earlyCalls(pair));
      if (early)
        points.push(...sides.flatMap((side) => racePoints(pair, side, side === 0 ? pair.steps[0].calls : early)));
    }
    return points;
  },
);

export const allOrNothing = testOf(
  {
    name: 'all-or-nothing',
    title: 'with a fault inside each step',
    about: 'After a fault, a step has its whole effect or none',
  },
  async (steps, { flows: { executor } }, isWanted) =>
    steps
      .filter(({ step }) => isWanted(step))
      .flatMap((profile) => [
        ...(executor.isIdempotent(profile.step) ? [repeatPoint(profile)] : []),
        ...faultPoints(profile, executor.controls.cluster.nodes.map(serviceOf)),
      ]),
);

function testOf(names: Pick<PointTest, 'name' | 'title' | 'about'>, planner: Planner): PointTest {
  return {
    ...names,
    isDefault: true,
    appliesTo: (application) => firstStepsOf(application).length > 0,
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

const firstStepsOf = ({ actions }: Application): readonly string[] =>
  [...actions].filter(([, { step }]) => step?.earlier.length === 0).map(([name]) => name);

function stagesOf({ executor, selection, inconclusive }: Run, planner: Planner): Stages<FlowPoint> {
  const { named = [], actions, keepGoing } = selection;
  const { recorder, clientNodes } = executor.controls;
  const note = (name: string, data: unknown): void =>
    recorder.event({ at: executor.now(), node: clientNodes[0] as NodeId, kind: 'note', name, data: toJson(data) });
  const isWanted = (step: string, ending = ''): boolean =>
    actions?.includes(step) !== false &&
    (named.length === 0 || named.some((id) => id.startsWith(`${step}/`) && id.endsWith(ending)));
  const all: FlowPoint[] = [];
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
    note(findingNotes.finding, anomaly);
    return anomaly;
  }

  return {
    async learn() {
      const firstSteps = firstStepsOf(executor.application);
      executor.progress(['step', 'running the flows without faults']);
      const pause = await warmUpFlows(executor, firstSteps);
      flows = new FlowRunner(executor, await observerOf(executor, firstSteps));
      baselines = new Baselines(flows);
      confirm = createConfirmer(baselines);
      await executor.wait(pause, 'changes that need no request');
      await ignoreChanges(flows);
      for (const first of firstSteps) byFlow.push(await learnFlow(flows, first, pause, inconclusive));
      if (byFlow.flat().length + inconclusive.size === 0) inconclusive.add('no flow has a step that writes');
      return executor.settle();
    },
    async plan() {
      for (const steps of byFlow) all.push(...(await planner(steps, baselines, isWanted)));
      for (const { step, tables } of byFlow.flat()) {
        if (named.length > 0 || !isWanted(step) || all.some((point) => point.action === step && injectionOf(point)))
          continue;
        inconclusive.add(
          `\`${step}\` changes \`${[...tables].join('`, `')}\`, but has no point, because no commit of its writes was seen. Test it with an invariant`,
        );
      }
      return { all, ordered: byGroup(all.filter(({ unless }) => unless === undefined)) };
    },
    named: (id) => all.filter((point) => point.id === id),
    async tryPoint(point) {
      const failed = findings().find((other) => other.point.group === point.group);
      if (failed !== undefined && isRace(point) && named.length === 0 && !keepGoing)
        return { holds: true, outcome: 'SKIPPED', because: `its pair has the finding ${failed.id}` };
      executor.progress(['step', '']);
      const first = await tryOnce(baselines, point);
      if (typeof first === 'string')
        return { holds: await executor.settle(), outcome: 'INCONCLUSIVE', because: first, evidence: [] };
      const result = await confirm(point, first);
      results.set(point, result);
      const finding = result.kind === 'finding' ? noteFinding(result.id) : undefined;
      const tried = {
        holds: await executor.settle(),
        evidence: [first.tried.injected?.evidence ?? 'the request was sent twice'],
      };
      if (finding !== undefined) return { ...tried, outcome: 'FAIL', because: `the finding ${finding.id}`, finding };
      if (result.kind === 'inconclusive') return { ...tried, outcome: 'INCONCLUSIVE', because: result.because };
      const more = named.length === 0 && wentOn(first.tried) ? all.filter(({ unless }) => unless === point.id) : [];
      return { ...tried, outcome: 'PASS', more };
    },
    async finish() {
      note(findingNotes.compared, { points: results.size });
      return true;
    },
    close() {
      flows?.observer.close();
      return flows && accountOfFlows(flows, byFlow.flat(), results);
    },
  };
}

function observerOf({ controls, prefixOf }: Executor, firstSteps: readonly string[]): Promise<Observer> {
  const connection = controls.connect();
  const secrets = { mask: controls.mask, learn: (value: string) => connection.stack?.learnSecret(value) };
  const hasName = (text: string): boolean => firstSteps.some((step) => text.includes(prefixOf(step)));
  return observe(connection, createDataMask(secrets, hasName));
}

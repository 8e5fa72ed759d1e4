/** Learns the flows of a config file, and says which of their steps and pairs to try. */

import type { PointSelection } from '../../core/test/points.ts';
import type { Observer } from '../changes/observer.ts';
import { batchesOf, isEffect } from './calls/batches.ts';
import { statementOf } from './calls/traffic.ts';
import type { Executor } from './execute/executor.ts';
import { FlowRunner } from './execute/flows.ts';
import { Baselines } from './learn/baselines.ts';
import { firstUsePoints } from './learn/first-use.ts';
import { firstStepsOf, learnFlow, learnIdleChanges } from './learn/flows.ts';
import { limitPoints } from './learn/limits.ts';
import { earlyPoints, latePoints, type PairContext, readPoints, reversedPoints } from './learn/pairs.ts';
import { warmUpFlows } from './learn/warm-up.ts';
import type { StepProfile } from './model.ts';
import { rankOfPair } from './plan/order.ts';
import { type Pair, pairsOf } from './plan/races.ts';
import { mayRewind, WrittenRewinding } from './rewind/written.ts';
import { type Phase, type Points, type Subject, stepPoints, type Task, wantedBy } from './subject.ts';

/** @param observe is called once the application has created the tables that it creates on first use */
export async function learnWritten(
  executor: Executor,
  observe: () => Promise<Observer>,
  selection: PointSelection,
): Promise<Subject> {
  const firstSteps = firstStepsOf(executor.application);
  executor.progress(['step', 'running the flows without faults']);
  const pauses = await warmUpFlows(executor, firstSteps);
  const flows = new FlowRunner(executor, await observe());
  await learnIdleChanges(flows, pauses.longest);
  const doubts = new Set<string>();
  const byFlow: (readonly StepProfile[])[] = [];
  for (const first of firstSteps) byFlow.push(await learnFlow(flows, first, pauses, doubts));

  const all = byFlow.flat();
  const isWanted = wantedBy(selection);
  const isNamed = (selection.named ?? []).length > 0;
  const wanted = all.filter(({ step }) => isWanted(step));
  if (all.length + doubts.size === 0) doubts.add('no flow has a step that writes');
  const rewinding = mayRewind(flows, all) ? new WrittenRewinding(flows, all) : undefined;
  flows.rewinding = rewinding;

  const baselines = new Baselines(flows);
  return {
    baselines,
    races: raceTasks(
      flows,
      byFlow.map((steps) => ({ steps, baselines, isWanted })),
      isNamed,
    ),
    faults: wanted.map((profile) => ({ phase: 'faults', plan: async () => stepPoints(executor, profile) })),
    doubts: () => [...doubts, ...(isNamed ? [] : wanted.flatMap(whyNoPoint))],
    routine: new Set([...flows.writingReads.values()].flatMap(({ calls }) => calls.map(statementOf))),
    steps: () => all,
    currentId: (id) => id,
    account: () => ({ concerns: [], account: rewinding ? [rewinding.account()] : [], notes: [], details: {} }),
  };
}

function whyNoPoint({ step, calls, tables }: StepProfile): readonly string[] {
  if (batchesOf(calls).some(isEffect)) return [];
  return [
    `\`${step}\` changes \`${[...tables].join('`, `')}\`, but has no point, because no commit of its writes was seen. Test it with an invariant`,
  ];
}

const likeliestFirst = (pairs: readonly Pair[]): readonly Pair[] =>
  pairs.toSorted((a, b) => rankOfPair(...a.steps) - rankOfPair(...b.steps));

/** @param contexts one for each flow */
function raceTasks(flows: FlowRunner, contexts: readonly PairContext[], isNamed: boolean): readonly Task[] {
  const each = <Item>(
    phase: Phase,
    itemsOf: (steps: PairContext['steps']) => readonly Item[],
    plan: (context: PairContext, item: Item) => Points,
  ): readonly Task[] =>
    contexts.flatMap((context) => itemsOf(context.steps).map((item) => ({ phase, plan: () => plan(context, item) })));
  const readsOf = ([first]: PairContext['steps']): readonly StepProfile[] =>
    (first ? flows.stepsAround(first.step) : []).flatMap((step) => flows.writingReads.get(step) ?? []);
  const firstUses = firstUsePoints(flows);
  return [
    ...each('pairs', (steps) => likeliestFirst(pairsOf(steps).filter(({ from }) => from === undefined)), earlyPoints),
    ...each('pairs', (steps) => pairsOf(steps).filter(({ from }) => from !== undefined), earlyPoints),
    ...each('variants', readsOf, readPoints),
    ...each('variants', (steps) => steps, reversedPoints),
    ...each('variants', pairsOf, latePoints),
    { phase: 'variants', plan: async () => firstUses },
    // A step comes before those that it needs, whose seeded data their search may use up.
    ...each(
      'limits',
      (steps) => steps.toReversed(),
      (context, step) => limitPoints(context, step, isNamed),
    ),
  ];
}

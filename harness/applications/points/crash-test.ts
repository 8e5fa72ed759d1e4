/** `crash-points` discovers the calls of each action, and tries a fault at each, until one violates an invariant. */

import { serviceOf } from '../../core/faults/topology.ts';
import { formatDuration } from '../../core/measure/format.ts';
import { seconds } from '../../core/model/define.ts';
import { defined } from '../../core/util/defined.ts';
import { assertionsChecker } from '../../service/actions/checker.ts';
import { watchTimeOf } from '../../service/actions/final-phase.ts';
import { checkerOf } from '../../service/invariants/checker.ts';
import { blaming } from './check/blame.ts';
import type { Executor } from './execute/executor.ts';
import { tryCrashPoint } from './execute/recovery.ts';
import { discover, recordAccepted, warmUp } from './learn/actions.ts';
import { retryWithoutFaults } from './learn/branches.ts';
import { coverageOf, describeOmissions, effectOf } from './learn/coverage.ts';
import type { ActionProfile, CrashPoint } from './plan/crash-points.ts';
import { byLikelihood } from './plan/order.ts';
import { type Account, accountOfCalls } from './report/account.ts';
import type { PointTest, Run, Stages } from './run.ts';

export const crashPoints: PointTest = {
  name: 'crash-points',
  title: 'with a fault at each call',
  about: 'One request at a time, with a fault at one of its calls',
  // Without an invariant, nothing would tell a good point from a bad one.
  appliesTo: ({ isChecked }) => isChecked !== false,
  // `sometimes` describes what a load must reach, and this test has no load.
  checkers: (application, others) =>
    [
      ...application.invariants.filter(({ sometimes }) => sometimes === undefined).map(checkerOf),
      assertionsChecker(application),
      ...others,
    ].map((checker) => blaming(checker, application)),
  stages,
};

function stages({ executor, selection, inconclusive }: Run): Stages<CrashPoint> {
  const { controls, application } = executor;
  const profiles = new Map<string, ActionProfile>();
  const points = (): readonly CrashPoint[] => [...profiles.values()].flatMap((profile) => profile.points);
  const isSpared = ({ fault, caller }: CrashPoint): boolean =>
    fault.startsWith('kill') && !controls.cluster.nodes.map(serviceOf).includes(caller);
  let account: Account | undefined;
  /** Resolves to the omissions that make the run inconclusive. */
  async function count(watched = 0): Promise<readonly string[]> {
    const { leftovers: _, ...coverage } = await coverageOf(executor, points(), [...profiles.keys()]);
    const spared = points()
      .filter(isSpared)
      .map(({ caller }) => `Not killed, because it is not in \`nodes\`: ${caller}`);
    account = accountOfCalls(coverage, watched, [...new Set(spared)]);
    return describeOmissions(coverage.omissions.filter((omission) => effectOf(omission) === 'inconclusive'));
  }
  return {
    async learn() {
      const discovered =
        (await warmUp(executor)) && (await discover(executor, selection.actions ?? [...application.actions.keys()]));
      for (const [action, found] of discovered || []) {
        if (typeof found === 'string') inconclusive.add(found);
        else profiles.set(action, found);
      }
      return Boolean(discovered);
    },
    async plan() {
      const gaps = await count();
      const all = points().filter((point) => !isSpared(point));
      if (inconclusive.size > 0 || points().some(({ isRedundant }) => !isRedundant))
        return { all, ordered: byLikelihood(all) };
      for (const reason of gaps.length > 0 ? gaps : ['no action caused a call from one container to another'])
        inconclusive.add(reason);
      return { all: [], ordered: [] };
    },
    named: (id, all) => all.filter((point) => point.id === id),
    async tryPoint(point) {
      executor.faultPeriod ??= { from: executor.now(), to: Number.POSITIVE_INFINITY };
      executor.progress(['step', '']);
      const { holds, inconclusive: because } = await tryCrashPoint(
        executor,
        point,
        profiles.get(point.action) as ActionProfile,
      );
      const faults = controls.recorder.soFar().faults.filter((fault) => fault.options.point === point.id);
      const evidence = faults.flatMap(({ struck }) => struck.map(({ how }) => how));
      if (!holds) await count();
      return { holds, evidence, outcome: because === undefined ? 'PASS' : 'INCONCLUSIVE', ...defined({ because }) };
    },
    finishTime: seconds(4) + watchTimeOf(application.invariants),
    async finish(isShortened) {
      const from = executor.faultPeriod?.from;
      if (from === undefined) return true;
      const lastPointAt = executor.now();
      let holds = await awaitLateEffects(executor);
      const watched = executor.now() - lastPointAt;
      for (const action of profiles.keys()) {
        const last = executor.requests().findLast((request) => request.action === action);
        if (!holds || last?.completion.type === 'ok') continue;
        // The invariants hold trivially if every request is refused.
        const found = await recordAccepted(executor, action, 1);
        if (typeof found === 'string')
          inconclusive.add(
            `after the faults, ${found}: look for a lock that was left behind, or use inputs that do not run out`,
          );
        holds = found !== undefined;
      }
      executor.faultPeriod = { from, to: executor.now() };
      holds &&= isShortened || (await retryWithoutFaults(executor, points()));
      const remaining = await count(watched);
      if (holds && !isShortened) for (const reason of remaining) inconclusive.add(reason);
      return holds;
    },
    close: () => account,
  };
}

/** Any fault may leave work that is repeated after a long timeout. Resolves to whether the invariants still hold. */
async function awaitLateEffects(executor: Executor): Promise<boolean> {
  const end = executor.now() + Math.max(seconds(2), watchTimeOf(executor.application.invariants));
  while (executor.now() < end) {
    const left = seconds(Math.ceil((end - executor.now()) / seconds(1)));
    executor.progress(['wait', `watching for late effects (${formatDuration(left)} left)`]);
    await executor.controls.sleep(seconds(2));
    if (!(await executor.settle())) return false;
  }
  return true;
}

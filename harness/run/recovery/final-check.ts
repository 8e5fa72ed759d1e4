/**
 * The recovery check at the end of a run: whatever worked earlier must work again after the last heal.
 *
 * Often the history already shows that. Otherwise the load resumes after the final reads, spread evenly over the nodes, until
 * everything has worked once more or the time is up. What did not is recorded as a note, which the `serving` checker reports.
 */
import { deathsOf, isRestarted, lastChangeOf } from '../../core/measure/deaths.ts';
import { operationsOf } from '../../core/measure/no-recovery.ts';
import { isAnswered } from '../../core/measure/outcomes.ts';
import { commonestError } from '../../core/measure/serving.ts';
import type { BackgroundWork, Workload } from '../../core/model/target.ts';
import type { History, Nanos, NodeId, Observation, Operation } from '../../core/model/types.ts';
import { type NoRecovery, noRecoveryNote } from '../../core/model/types.ts';
import type { World } from '../../core/model/world.ts';
import { defined } from '../../core/util/defined.ts';
import type { ClientPool } from '../clients/client-pool.ts';
import type { RunConfig } from '../run-config.ts';
import {
  type ExpectedAction,
  type ExpectedWork,
  expectedActions,
  expectedWork,
  hasResumed,
  observationsSinceHeal,
} from './expectations.ts';
import { createPatience, type Deadline } from './patience.ts';
import type { SealableRecorder } from './sealable-recorder.ts';

/** The run's load, which ended before the final reads. */
export interface StoppedLoad {
  readonly pool: Pick<ClientPool, 'resume' | 'control'>;
  /** Whether the run was interrupted, or a client or the generator threw. */
  isAborted(): boolean;
  /** Makes the run inconclusive. */
  doubtHost(reason: string): void;
}

export interface FinalCheckOptions extends SealableRecorder {
  readonly world: World;
  readonly load: StoppedLoad;
  readonly backgroundWork: readonly BackgroundWork[];
  /** See `Steps.mayStayDown`. */
  readonly mayStayDown: readonly NodeId[];
  readonly routedBy: Workload['routedBy'];
}

/** The limit for a scenario without `recoverWithin`. */
const defaultLimit: Nanos = 30_000_000_000;
const pollInterval: Nanos = 50_000_000;
/** How long to wait for the generator to send an action. It may never do so again. */
const patience: Nanos = 1_000_000_000;
/** An action that the whole load sent less often is not worth that wait. */
const minSent = 5;
/** Work may advance only with successful requests, and it has to do so repeatedly. Fewer of them prove nothing. */
const minRequestsForWork = 5;
/** Failures in a row count only if a healthy system is less likely than this to produce them. */
const significance = 1e-3;
/** After a third of the limit the load slows down to this, so that a system that is merely overloaded can catch up. */
const gentlePace = 0.2;

/** Whether a run ends with the check. */
export function checksRecovery({ scenario, script, world, test }: RunConfig): boolean {
  // A script has no further operations, and a target that may reject every request has nothing to recover to.
  if (script !== undefined || scenario.leastSuccess === 0) return false;
  // A test that must fail only has to fail as expected.
  const expectation = test?.expectation ?? 'pass';
  if (expectation !== 'pass' && !expectation.anomalies.includes(noRecoveryNote)) return false;
  // Real systems take from a second to many minutes to recover, so no default limit fits them.
  return world !== 'docker' || (scenario.recoverWithin ?? 0) > 0;
}

export async function checkRecovery(options: FinalCheckOptions): Promise<void> {
  const { world, recorder, load, backgroundWork } = options;
  const history = recorder.soFar();
  if (hasLostNode(history)) return;
  const members = world.cluster.administration?.members() ?? world.cluster.nodes;
  const mustWork = (node: NodeId): boolean => !options.mayStayDown.includes(node);
  const expected = {
    // A node that may stay down may as well be the leader, at which alone an action succeeds.
    actions: expectedActions(history, members, options.routedBy).filter(({ nodes }) => nodes.some(mustWork)),
    work: expectedWork(history, members.filter(mustWork), backgroundWork),
  };
  if (expected.actions.length + expected.work.length === 0) return;

  const at = world.now();
  const operations = options.seal(at);
  const limit = history.header.load?.recoverWithin ?? defaultLimit;
  // The clients of simulated programs have a network only inside an action.
  world.at(at, () => load.pool.resume());
  const host = createPatience(world.cluster);
  const deadline = host.deadlineIn(limit);
  const missing = await inWorld(world, () => awaitExpected(options, expected, operations, deadline)).finally(host.stop);
  if (load.isAborted()) return;
  // Earlier failures may be those of a system that has recovered since.
  const late = operations.filter(({ calledAt }) => calledAt >= at + limit / 2);
  const hadWork = late.some(isAnswered) && operations.filter(isAnswered).length >= minRequestsForWork;
  const stoppedWork = missing.actions.length === 0 && hadWork ? missing.work : [];
  const failures = [
    ...withoutImplied(missing.actions).flatMap((action) => failureOf(action, { all: operations, late }, limit)),
    ...stoppedWork.map(({ work, nodes }): NoRecovery => ({ work: work.name, nodes, waited: limit })),
  ];
  if (failures.length > 0 && deadline.wasHostTooBusy()) {
    load.doubtHost('no proof of recovery: the resumed load kept failing, which a busy host could explain');
    return;
  }
  for (const data of failures) {
    recorder.event({ at, node: data.nodes[0] as NodeId, kind: 'note', name: noRecoveryNote, data });
  }
}

interface Expected {
  readonly actions: readonly ExpectedAction[];
  readonly work: readonly ExpectedWork[];
}

/** Returns what has not worked by the deadline. */
async function awaitExpected(
  { world, recorder, load }: FinalCheckOptions,
  expected: Expected,
  operations: readonly Operation[],
  deadline: Deadline,
): Promise<Expected> {
  const { limit } = deadline;
  const { cluster } = world;
  const start = cluster.now();
  let { actions, work } = expected;
  const observations = observationsSinceHeal(recorder.soFar());
  while (actions.length + work.length > 0 && !deadline.hasPassed() && !load.isAborted()) {
    // Each poll reads all operations so far, so a long wait polls less often.
    const waited = cluster.now() - start;
    await cluster.sleep(Math.min(deadline.left(), Math.max(pollInterval, Math.round(waited / 4))));
    if (waited < limit / 3 && cluster.now() - start >= limit / 3)
      world.at(cluster.now(), () => load.pool.control.pace(gentlePace));
    const isPatient = cluster.now() - start < patience;
    actions = actions.filter((action) => {
      const attempts = operationsOf(action, operations);
      return attempts.length === 0 ? isPatient && action.sent >= minSent : !attempts.some(action.works);
    });
    observations.push(...(await observe(cluster, new Set(work.flatMap(({ nodes }) => nodes)))));
    work = work.filter((pending) => !hasResumed(pending, observations));
  }
  return { actions, work };
}

async function observe(cluster: World['cluster'], nodes: ReadonlySet<NodeId>): Promise<Observation[]> {
  const observations = [...nodes].map(async (node) => {
    const state = await cluster.inspect(node).catch(() => undefined);
    return state === undefined ? [] : [{ at: cluster.now(), node, ...state }];
  });
  return (await Promise.all(observations)).flat();
}

const isWhole = ({ key, route, writes }: ExpectedAction): boolean => (key ?? route ?? writes) === undefined;

/** If an action fails on whole nodes, its keys, routes and writes add nothing. */
const withoutImplied = (actions: readonly ExpectedAction[]): ExpectedAction[] =>
  actions.filter((part) => isWhole(part) || !actions.some((other) => other.action === part.action && isWhole(other)));

function failureOf(
  expected: ExpectedAction,
  { all, late }: Record<'all' | 'late', readonly Operation[]>,
  waited: Nanos,
): NoRecovery[] {
  const { action, key, route, writes, nodes, chance } = expected;
  const failedAmong = (operations: readonly Operation[]): Operation[] =>
    operationsOf(expected, operations).filter(({ returnedAt }) => returnedAt !== undefined);
  if ((1 - chance) ** failedAmong(late).length > significance) return [];
  const attempts = failedAmong(all);
  return [
    {
      action,
      ...defined({ key, route, writes }),
      nodes,
      waited,
      attempts: attempts.length,
      error: commonestError(attempts),
    },
  ];
}

/** A node that exited for good explains any outage. The `crashes` checker decides whether it was right to exit. */
const hasLostNode = (history: History): boolean =>
  deathsOf(history).some(({ event }) => !isRestarted(event) && lastChangeOf(history, event.node) === event);

/** Lets the world's time pass until `task` settles. */
async function inWorld<T>(world: World, task: () => Promise<T>): Promise<T> {
  let isSettled = false;
  const result = task();
  // The world checks for completion only after an action.
  const settle = (): void =>
    world.at(world.now(), () => {
      isSettled = true;
    });
  result.then(settle, settle);
  await world.run(() => isSettled);
  return result;
}

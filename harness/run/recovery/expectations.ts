/** Lists what worked earlier in a run and has not been seen to work since the last heal. */
import { isApplication } from '../../core/measure/application.ts';
import { operationsOf, routeOf } from '../../core/measure/no-recovery.ts';
import { isAnswered, isOk, succeeded } from '../../core/measure/outcomes.ts';
import { firstFaultAt, lastHealAt } from '../../core/measure/phases.ts';
import type { BackgroundWork } from '../../core/model/target.ts';
import type { History, Nanos, NodeId, Observation, Operation, Requests } from '../../core/model/types.ts';

/** An action that must succeed again at one of `nodes`. */
export interface ExpectedAction extends Requests {
  readonly nodes: readonly NodeId[];
  /** How often the load sent it to these nodes. */
  readonly sent: number;
  /** A cautious estimate of the chance that one attempt succeeds in the healthy system. */
  readonly chance: number;
  /** Whether an attempt shows that it works. */
  works(attempt: Operation): boolean;
}

/** Background work that must advance again at one of `nodes`. */
export interface ExpectedWork {
  readonly work: BackgroundWork;
  readonly nodes: readonly NodeId[];
}

/** A failover also moves the successes from one node to another, but not this often before the first fault. */
const minAlternations = 3;

/** These writes of the built-in workloads have no precondition, so no state of the data justifies refusing them for good. */
const isUnconditional = (history: History, action: string): boolean =>
  !isApplication(history) && ['write', 'add', 'append'].includes(action);

export function expectedActions(history: History, members: readonly NodeId[], routedBy?: string): ExpectedAction[] {
  const [faultAt, healAt] = [firstFaultAt(history), lastHealAt(history)];
  const byAction = new Map<string, Operation[]>();
  for (const operation of history.operations) {
    if (operation.returnedAt === undefined || !members.includes(operation.node)) continue;
    const calls = byAction.get(operation.action);
    if (calls === undefined) byAction.set(operation.action, [operation]);
    else calls.push(operation);
  }
  const kinds = [...byAction].map(([action, calls]): [Requests, Operation[]] => [{ action }, calls]);
  // A database that stays read-only still commits the transactions that only read.
  const writing: Requests = { action: 'txn', writes: true };
  kinds.push([writing, operationsOf({ ...writing, nodes: members }, byAction.get('txn') ?? [])]);
  return kinds.flatMap(([requests, calls]) => {
    const { action } = requests;
    const load = calls.filter(({ phase }) => phase !== 'final');
    const baseline = load.filter(({ returnedAt = faultAt }) => returnedAt < faultAt);
    const served = baseline.filter(succeeded);
    // If the first fault came too early for a baseline, the whole load shows what the system can do.
    const whole = served.length > 0 ? baseline : load;
    // An action may have stopped working in the baseline.
    const sample = whole.slice(0, whole.findLastIndex(succeeded) + 1);
    const chance = sample.filter(succeeded).length / (sample.length + 1);
    if (chance === 0) return [];
    const works = isUnconditional(history, action) && calls.some(isOk) ? isOk : isAnswered;
    // A follower may refuse with a conflict, which must not count as serving in the baseline alone.
    const onNodes = groupsOf(served.filter(works), members).flatMap((nodes) => {
      const last = calls.findLast(({ node }) => nodes.includes(node));
      if (last !== undefined && last.calledAt >= healAt && works(last)) return [];
      return [{ ...requests, nodes, chance, works, sent: load.filter(({ node }) => nodes.includes(node)).length }];
    });
    const parts = [
      ...hangingKeys(calls, healAt).map((key) => ({ key })),
      ...(routedBy === undefined ? [] : unprovenRoutes(calls, routedBy, healAt).map((route) => ({ route }))),
    ].map((part) => ({ ...requests, ...part, nodes: members }));
    return [...onNodes, ...parts.map((part) => ({ ...part, chance, works, sent: operationsOf(part, load).length }))];
  });
}

/** Each expected key or route is looked up in all operations on every poll. */
const maxParts = 5;

/**
 * The keys that once worked, and whose last operation got no answer although it began after the heal. A leaked lock or lease
 * blocks one key while all others work. A key that is rejected with an error may be rightly so, for example if it is corrupt.
 */
function hangingKeys(calls: readonly Operation[], healAt: Nanos): string[] {
  const last = new Map(calls.map((call) => [call.key, call]));
  const worked = new Set(calls.filter(succeeded).map(({ key }) => key));
  return [...last.values()]
    .filter(({ key, calledAt, completion }) => worked.has(key) && calledAt >= healAt && completion.type === 'info')
    .flatMap(({ key }) => key ?? [])
    .slice(-maxParts);
}

/** The routes that once worked, unless their last operation began after the heal and was answered. */
function unprovenRoutes(calls: readonly Operation[], field: string, healAt: Nanos): Required<Requests>['route'][] {
  const last = new Map(calls.map((call) => [routeOf(call, field), call]));
  const worked = new Set(calls.filter(succeeded).map((call) => routeOf(call, field)));
  return [...last]
    .filter(([value, call]) => worked.has(value) && !(call.calledAt >= healAt && isAnswered(call)))
    .flatMap(([value]) => (value === undefined ? [] : { field, value }))
    .slice(-maxParts);
}

/** If several nodes served side by side, each must do so again. If one served at a time, as a leader does, any node will do. */
function groupsOf(served: readonly Operation[], members: readonly NodeId[]): (readonly NodeId[])[] {
  const alternations = served.filter(({ node }, index) => index > 0 && node !== served[index - 1]?.node).length;
  return alternations < minAlternations
    ? [members]
    : [...new Set(served.map(({ node }) => node))].map((node) => [node]);
}

export function expectedWork(
  history: History,
  members: readonly NodeId[],
  backgroundWork: readonly BackgroundWork[],
): ExpectedWork[] {
  const healed = observationsSinceHeal(history);
  return backgroundWork.flatMap((work) => {
    const workers = members.filter((node) =>
      history.observations.some((observation) => observation.node === node && (work.progress(observation) ?? 0) > 0),
    );
    const groups = work.anyNode === true && workers.length > 0 ? [members] : workers.map((node) => [node]);
    return groups.map((nodes) => ({ work, nodes })).filter((expected) => !hasResumed(expected, healed));
  });
}

/** A timer that is set at the start of a process and never again still fires once. */
const minAdvances = 2;

/** Whether the progress grew repeatedly between successive observations of a node. A restart may reset it. */
export function hasResumed({ work, nodes }: ExpectedWork, observations: readonly Observation[]): boolean {
  const previous = new Map<NodeId, number>();
  let advances = 0;
  for (const observation of observations) {
    if (!nodes.includes(observation.node)) continue;
    // A counter does not exist until it is first incremented.
    const progress = work.progress(observation) ?? 0;
    if (progress > (previous.get(observation.node) ?? progress)) advances++;
    previous.set(observation.node, progress);
  }
  return advances >= minAdvances;
}

export function observationsSinceHeal(history: History): Observation[] {
  const healAt = lastHealAt(history);
  return history.observations.filter(({ at }) => at >= healAt);
}

/** Describes a workload and its service to the search. */

import { hasFailedOver } from '#harness/core/measure/failovers';
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Scenario } from '#harness/core/model/target';
import type { History, Nanos, NodeId } from '#harness/core/model/types';
import { abstained, type Checker } from '#harness/core/model/verdict';
import type { NodeGroup } from '#harness/core/search/groups';
import type { Tolerance } from '#harness/core/search/tolerances';
import { assert } from '#harness/core/util/errors';
import { hookAction, memberHooks } from '#harness/service/hooks';
import { type FaultChoice, isolating, onEach, survivedCrashes, unpromisedCrashes } from '#workloads/search/faults';
import type { Replicas } from '#workloads/search/generation';
import { nodeOfClient } from '#workloads/search/load';
import type { SearchControls } from '#workloads/search/maintenance';
import { reportsLeaders } from '#workloads/search/play/leaders';
import { runSearch } from '#workloads/search/search';
import { type Aim, untested } from '#workloads/search/witnesses/aims';
import { hooksByName } from '../hooks.ts';
import { promisedDamages, unpromisedDamages } from '../minority.ts';
import { addsValues } from './accesses.ts';
import { awaitValues } from './kept-values.ts';
import type { Promises } from './promises.ts';
import { isPlainRead, type Reading, readingOf } from './reads.ts';
import { type Requests, requestsOf } from './requests.ts';

interface Given {
  readonly promises: Promises;
  readonly hooks: readonly string[];
  readonly groups: readonly NodeGroup[];
  readonly tolerates: readonly Tolerance[];
  readonly scenario: Scenario;
  readonly recoverWithin: Nanos;
}

const usualRate = 100;
/** How many operations start together. Without that, transactions on a fast service would rarely overlap. */
const groupSizes = [1, 1, 2, 4];
const reactionOfOneNode = milliseconds(300);

export async function searchWorkload(plain: StepControls, given: Given): Promise<string> {
  const { workload, clientNodes, cluster, random } = plain;
  const { promises, scenario } = given;
  const { electionTimeout } = promises;
  assert(workload !== undefined, 'the steps do not pace the workload');
  const requests = requestsOf(plain, workload, given.recoverWithin);
  await requests.awaitSuccess();
  await requests.awaitSuccess((invocation) => isPlainRead(workload.definition, invocation));
  await requests.awaitSuccess();

  const controls: SearchControls = {
    ...plain,
    tolerates: given.tolerates,
    rules: earlyCheckersAmong(workload.checkers, plain.soFar()),
    hook: (call) => plain.hook({ ...call, action: hookAction(call.action) }),
  };
  const access = { ...requests, ...readingOf(controls, workload.definition) };
  const chores = given.hooks.filter((name) => !memberHooks.includes(name));
  const isReplicated = electionTimeout !== undefined && cluster.nodes.length > 1;
  return runSearch(controls, {
    operate: (client, route) =>
      workload.sendNext(route?.node ?? nodeOfClient(clientNodes, client), route?.random ?? random),
    groupSizes,
    clients: scenario.concurrency,
    rate: Math.min(usualRate, scenario.rate),
    reactsWithin: electionTimeout ?? reactionOfOneNode,
    faults: singleFaults(controls, promises),
    // Only the single faults keep both sides of a partition under load for long.
    needsSingleFaults: true,
    hooks: chores.map((action) => () => controls.hook({ action, input: null, node: random.pick(clientNodes) })),
    actionOfHook: hookAction,
    aims: isReplicated && failsOver(controls, given) ? [failover] : [],
    verify: verifying(controls, given, access, isReplicated),
    isExhausted: workload.isExhausted,
    crashes: {
      targets: () => ['all', ...cluster.nodes],
      nemeses: () => survivedCrashes(promises),
      sparesPidFiles: true,
      hooksAt: (target) => hooksByName({ ...controls, has: () => true }, chores, clientNodes, target),
    },
    replicas: isReplicated ? replicasOf(controls, given, access, electionTimeout) : undefined,
  });
}

/** What follows each round. The search itself audits replicas. */
function verifying(
  controls: StepControls,
  given: Given,
  access: Requests & Reading,
  isReplicated: boolean,
): () => Promise<void> {
  if (addsValues(given.scenario.workload)) return awaitingValues(controls, given, access);
  let auditedAt: Nanos = 0;
  return async () => {
    await access.awaitSuccess();
    if (isReplicated) return;
    await access.audit(access.readers, auditedAt);
    auditedAt = controls.now();
  };
}

/** Ends the run in the round that has lost a value, so that the report shows this round. The final reads then prove the loss. */
function awaitingValues(
  controls: StepControls,
  { recoverWithin }: Given,
  { awaitSuccess, audit, readers }: Requests & Reading,
): () => Promise<void> {
  const { soFar, now, giveUp } = controls;
  const roundEnds: Nanos[] = [];
  return async () => {
    await awaitSuccess();
    const since = roundEnds.at(-2) ?? 0;
    const before = soFar().operations.length;
    await audit(readers, since);
    const isComplete = await awaitValues(controls, recoverWithin, soFar().operations.slice(before), since);
    if (!isComplete) giveUp(`a node lacked acknowledged values for ${formatDuration(recoverWithin)}`);
    roundEnds.push(now());
  };
}

/** A group of two has no majority without its leader. */
const failsOver = ({ cluster, soFar }: StepControls, { groups }: Given): boolean =>
  reportsLeaders(soFar()) && (groups[0]?.nodes ?? cluster.nodes).length >= 3;

const failover: Aim = {
  name: 'electionTimeout',
  means: { do: 'lose-leader' },
  isSeenIn: hasFailedOver,
  lackIn: () => untested('electionTimeout', 'no other node took over from a leader that was away'),
};

function singleFaults(controls: StepControls, promises: Promises): FaultChoice[] {
  const { nodes } = controls.cluster;
  return [
    ...onEach(controls, survivedCrashes(promises), nodes.length > 1 ? ['all', ...nodes] : nodes),
    ...onEach(controls, promises.toleratesClockJumps ? ['pause', 'clock'] : ['pause'], nodes),
    ...isolating(controls, nodes),
  ];
}

function replicasOf(
  controls: StepControls,
  { promises, hooks, groups }: Given,
  { readers, readNewest, audit, write }: Requests & Reading,
  electionTimeout: Nanos,
): Replicas {
  const { cluster, clientNodes } = controls;
  const members = groups[0]?.nodes ?? cluster.nodes;
  const takesWrites = (node: NodeId, present: readonly NodeId[]): boolean =>
    present.includes(node) || !members.includes(node);
  return {
    readers,
    readNewest,
    audit,
    nodes: () => members,
    groups,
    crashes: () => survivedCrashes(promises),
    damages: promisedDamages(promises),
    unpromised: [...unpromisedCrashes(promises), ...unpromisedDamages(promises)],
    shortestPartition: 2 * electionTimeout,
    electsLeader: true,
    servesWithin: 4 * electionTimeout,
    writeAt: (nodes) => clientNodes.filter((node) => takesWrites(node, nodes)).map(write),
    floodAt: write,
    hooks,
  };
}

/**
 * Lists the checkers that can check a history without its final reads. One that cannot fails or throws on the first operations, which
 * end with a write that nobody has read. Every checker still sees the whole run.
 */
function earlyCheckersAmong(checkers: readonly Checker[], opening: History): Checker[] {
  return checkers.map(abstainingOnError).filter((checker) => checker.check(opening).valid !== 'invalid');
}

const abstainingOnError = (checker: Checker): Checker => ({
  name: checker.name,
  check(history) {
    try {
      return checker.check(history);
    } catch {
      return abstained(checker.name, 'it needs the whole history');
    }
  },
});

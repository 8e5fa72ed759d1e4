/** What the promise `failsOver` lets the search do with a lock or a queue. */

import { seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { addCoverage, coverageNote, searchCoverageOf } from '#harness/core/search/coverage';
import { noTrials } from '#harness/core/search/trials';
import { type FaultChoice, onEach, survivedCrashes, unpromisedCrashes } from '#workloads/search/faults';
import type { Generation } from '#workloads/search/generation';
import { clientsFor } from '#workloads/search/load';
import { nemesesOfReplicas } from '#workloads/search/moves';
import { type Need, needsPromise, severalNodes } from '../definition.ts';
import type { Survives } from '../promises.ts';

interface FailoverPromises {
  readonly survives: Survives;
  readonly failsOver?: boolean | undefined;
  readonly electionTimeout?: Nanos | undefined;
}

interface ReplicatedService {
  /** The nodes that keep the data. A client node that is not among them is a gateway. */
  readonly nodes: readonly NodeId[];
  /** Sends a request whose effect the next faults must not undo. */
  write(node: NodeId): Promise<Operation>;
  /** Sends a request that succeeds if the node serves. It stands for a read, which these contracts lack. */
  probe(node: NodeId): Promise<Operation>;
}

/** For `requireNeeds`. */
export const failoverNeeds: Record<string, Need<FailoverPromises>[]> = {
  failsOver: [severalNodes],
  electionTimeout: [needsPromise('failsOver')],
};

export const failoverNemeses = (promises: FailoverPromises): string[] => [
  ...nemesesOfReplicas,
  ...survivedCrashes(promises),
  'crash-point',
];

/** Returns how long the nodes take to detect a failed peer. It only paces the faults, so a guess is good enough. */
export const reactionTimeOf = ({ electionTimeout = seconds(2.5) }: FailoverPromises): Nanos => electionTimeout;

/** Lists the nodes behind the client nodes if there are several, and otherwise all of them. */
export function replicasAmong(nodes: readonly NodeId[], clientNodes: readonly NodeId[]): readonly NodeId[] {
  const behind = nodes.filter((node) => !clientNodes.includes(node));
  return behind.length > 1 ? behind : nodes;
}

/** Describes the replicas and their faults to the search. The contract adds its load. */
export function failoverOf(
  controls: StepControls,
  promises: FailoverPromises,
  { nodes, write, probe }: ReplicatedService,
): Omit<Generation, 'operate' | 'rate'> {
  const { cluster, clientNodes } = controls;
  const reactsWithin = reactionTimeOf(promises);
  const crashes = survivedCrashes(promises);
  const gateways = clientNodes.filter((node) => !nodes.includes(node));
  const partitions = cluster.nodes.map((node) => partitionAround(controls, node, nodes));
  return {
    clients: clientsFor(clientNodes),
    reactsWithin,
    faults: [
      ...partitions,
      ...partitions,
      ...onEach(controls, ['pause'], cluster.nodes),
      ...onEach(controls, crashes, ['all', ...nodes]),
    ],
    // Only the single faults keep both sides of a partition under load for long.
    needsSingleFaults: true,
    hooks: [],
    crashes: { targets: () => ['all', ...nodes], nemeses: () => crashes },
    replicas: {
      nodes: () => nodes,
      crashes: () => crashes,
      unpromised: unpromisedCrashes(promises),
      shortestPartition: 2 * (promises.electionTimeout ?? seconds(5)),
      electsLeader: true,
      servesWithin: 4 * reactsWithin,
      writeAt: (some) => clientNodes.filter((node) => some.includes(node) || gateways.includes(node)).map(write),
      readers: clientNodes,
      readNewest: atMostEvery(controls, reactsWithin / 8, probe),
      // The contract's `verify` has already asked each node.
      audit: async () => [],
    },
  };
}

/** Adds to the proof and to the coverage of a run what `failsOver` would test. Call it last. */
export function withFailoverHint(controls: StepControls, proof: string): string {
  const hint = 'the failover of replicas was not searched (`failsOver`: not promised)';
  const coverage = searchCoverageOf(controls.soFar()) ?? noTrials.coverage;
  controls.note(coverageNote, addCoverage(coverage, { ...noTrials.coverage, remarks: [hint] }));
  return `${proof}; ${hint}`;
}

/** Cuts the node off with up to half of the replicas and some gateways. */
function partitionAround(
  { clientNodes, faultRandom: random, tryInject }: StepControls,
  node: NodeId,
  replicas: readonly NodeId[],
): FaultChoice {
  function drawCompanions(): NodeId[] {
    const others = random.shuffle(replicas.filter((other) => other !== node));
    const gateways = random.shuffle(clientNodes.filter((other) => !replicas.includes(other)));
    const gatewayCount = gateways.length > 1 ? random.int(1, gateways.length - 1) : random.int(0, 1);
    return [...others.slice(0, random.int(0, Math.floor(replicas.length / 2) - 1)), ...gateways.slice(0, gatewayCount)];
  }
  return {
    kind: 'partition',
    inject: () => tryInject('partition', { side: [node, ...(replicas.includes(node) ? drawCompanions() : [])] }),
  };
}

/** Throttles `probe`: within the interval, a node's last answer is reused. Each real probe leaves data behind. */
function atMostEvery(
  { now }: StepControls,
  interval: Nanos,
  probe: ReplicatedService['probe'],
): ReplicatedService['probe'] {
  const latest = new Map<NodeId, { readonly at: Nanos; readonly answer: Promise<Operation> }>();
  return (node) => {
    const last = latest.get(node);
    if (last !== undefined && now() - last.at < interval) return last.answer;
    const answer = probe(node);
    latest.set(node, { at: now(), answer });
    return answer;
  };
}

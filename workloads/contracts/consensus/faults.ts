/** The single faults of a consensus group, and its hooks in the background. */

import type { InjectedFault } from '#harness/core/model/steps';
import type { NodeId } from '#harness/core/model/types';
import { leaderAt } from '../../lib/timeline.ts';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import type { RandomHook } from '../../search/background.ts';
import { type FaultChoice, onEach, survivedCrashes } from '../../search/faults.ts';
import type { Generation, Replicas } from '../../search/generation.ts';
import { clientsFor, newestKey } from '../../search/load.ts';
import { hooksByName } from '../parts/hooks.ts';
import { promisedDamages, unpromisedDamages } from '../parts/minority.ts';
import { strandWrites } from './scenarios/elections.ts';
import { type Group, snapshotHooks } from './scenarios/group.ts';
import { askLeader, strandLeaderInPast } from './scenarios/split-brain.ts';
import { aimsOf, callsOf, faultsOfPromises } from './witnesses.ts';

const healsWithoutCommitShare = 0.3;
/** A group may refuse writes during a transfer, so it gets this many election timeouts between two. */
const timeoutsBetweenTransfers = 3;

export interface Transfers {
  readonly call: RandomHook;
  /** Starts no transfer until the work is done. */
  suspendedFor<Result>(work: () => Promise<Result>): Promise<Result>;
}

export function createTransfers({ promises, hook, random, except, now, soFar }: Group): Transfers {
  let allowedFrom = 0;
  let isSuspended = false;
  return {
    async call() {
      const node = leaderAt(soFar(), now());
      if (isSuspended || now() < allowedFrom || node === undefined) return;
      await hook({ action: 'transfer', node, input: random.pick(except([node])) });
      allowedFrom = now() + timeoutsBetweenTransfers * promises.electionTimeout;
    },
    async suspendedFor(work) {
      isSuspended = true;
      const result = await work();
      isSuspended = false;
      return result;
    },
  };
}

function faultChoices(group: Group, transfers: Transfers): FaultChoice[] {
  const { promises, cluster, clientNodes, faultRandom: random, tryInject } = group;
  const leader = (): NodeId => leaderAt(group.soFar(), group.now()) ?? random.pick(clientNodes);
  const follower = (): NodeId => random.pick(group.except([leader()]));
  const crashKinds = survivedCrashes(promises);

  /** A node that is stuck shows only when the majority needs it, so the others must often commit before the heal. */
  async function lose(kind: string, target: NodeId): Promise<InjectedFault | undefined> {
    const fault = await (kind === 'partition' ? group.cutOff([target]) : tryInject(kind, { target }));
    if (fault === undefined || random.chance(healsWithoutCommitShare)) return fault;
    return {
      ...fault,
      async heal() {
        await transfers.suspendedFor(async () => {
          const written = await group.commit(group.except([target]));
          void group.read(target, written);
        });
        await fault.heal();
      },
    };
  }
  const ofOneMember = ['partition', 'pause', ...crashKinds].flatMap((kind) =>
    [leader, follower].map((target) => ({
      kind,
      restarts: crashKinds.includes(kind),
      inject: () => lose(kind, target()),
    })),
  );
  const others = cluster.nodes.filter((node) => !clientNodes.includes(node));
  /** Only a leader that has been replaced can show that it trusts a lease for too long. */
  async function setClockBack(): Promise<undefined> {
    if (cluster.can.has('clock')) await transfers.suspendedFor(() => strandLeaderInPast(group));
  }
  return [
    ...ofOneMember,
    ...onEach(group, crashKinds, ['all', ...others]),
    ...onEach(group, ['pause'], others),
    { kind: 'partition', inject: () => tryInject('partition', { between: [leader(), follower()] }) },
    { kind: 'partition', inject: () => tryInject('partition', { shape: 'one-way', node: leader() }) },
    { kind: 'partition', inject: () => strandWrites(group, leader()) },
    { kind: 'slow', inject: group.slowLinks },
    ...(promises.toleratesClockJumps ? [{ kind: 'clock', inject: setClockBack }] : []),
  ];
}

/** A follower is removed, the others go on over slow links, and it joins again. */
function membershipChoices(group: Group, transfers: Transfers): FaultChoice[] {
  async function inject(): Promise<InjectedFault> {
    const leaver = await transfers.suspendedFor(async () => {
      const follower = group.faultRandom.pick((await group.roles()).followers);
      await askLeader(group, 'leave', follower);
      return follower;
    });
    const slow = await group.slowLinks();
    return {
      ...slow,
      async heal() {
        await slow.heal();
        await group.cluster.restart([leaver]);
        await transfers.suspendedFor(() => askLeader(group, 'join', leaver));
      },
    };
  }
  return group.has('leave') && group.rejoinsAtOnce ? [{ kind: 'membership', inject }] : [];
}

export function faultsAndHooks(
  group: Group,
  transfers: Transfers,
): Omit<Generation, 'operate' | 'verify'> & { readonly replicas: Replicas } {
  const { promises, clientNodes, send } = group;
  const maintain = () => group.hook({ action: 'maintain', input: null, node: group.random.pick(clientNodes) });
  return {
    clients: clientsFor(clientNodes),
    rate: 100,
    reactsWithin: promises.electionTimeout,
    faults: [
      ...faultChoices(group, transfers),
      ...membershipChoices(group, transfers),
      ...faultsOfPromises(group, transfers),
    ],
    aims: aimsOf(group),
    calls: callsOf(group),
    hooks: [
      ...snapshotHooks(group),
      ...(group.has('transfer') ? [transfers.call] : []),
      ...(group.has('maintain') ? [maintain] : []),
    ],
    crashes: {
      targets: () => ['all', ...group.cluster.nodes],
      nemeses: () => survivedCrashes(promises),
      hooksAt: (target) => hooksByName(group, ['snapshot', 'maintain'], clientNodes, target),
    },
    replicas: {
      damages: promisedDamages(promises),
      unpromised: unpromisedDamages(promises),
      electsLeader: true,
      servesWithin: 4 * promises.electionTimeout,
      writeAt: (nodes) => nodes.map(group.write),
      hooks: ['transfer', 'snapshot', 'maintain', 'leave', 'addLearner', 'join'].filter(group.has),
      nodes: () => clientNodes,
      crashes: () => survivedCrashes(promises),
      readers: clientNodes,
      readNewest: (node) => send({ action: 'read', key: newestKey(group), input: null, node }),
      audit: (nodes, since) =>
        compareReplicas(group, nodes, readsToAudit(group, since, { write: 'read', cas: 'read', append: 'list' })),
    },
  };
}

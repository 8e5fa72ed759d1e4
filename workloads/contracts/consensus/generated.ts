/** Generated histories of a consensus group. */

import { nothing } from '../../../harness/core/generators/generators.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault } from '../../../harness/core/model/steps.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { calledIn, leaderAt } from '../../lib/timeline.ts';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import { alongside, type RandomHook } from '../../search/background.ts';
import { type FaultChoice, nemesesOfReplicas, onEach, survivedCrashes } from '../../search/faults.ts';
import { hasEpisodes, type Replicas } from '../../search/generation.ts';
import { awaitSuccess, clientsFor, newestKey } from '../../search/load.ts';
import { generate } from '../old-runs/episodes.ts';
import type { ScenarioDefinition } from '../parts/definition.ts';
import { isOk } from '../parts/history.ts';
import { hooksByName } from '../parts/hooks.ts';
import { withDeletes } from '../parts/rows/rows.ts';
import { tryOut } from '../parts/try-out.ts';
import { createLoad, createLoadWithoutEpisodes } from './load.ts';
import type { Promises } from './options.ts';
import { isUpdate } from './rules/periods.ts';
import { strandWrites } from './scenarios/elections.ts';
import { type Group, groupOf, onePerKey, snapshotHooks } from './scenarios/group.ts';
import { awaitLoad, registers } from './scenarios/scenario.ts';
import { askLeader } from './scenarios/split-brain.ts';

const healsWithoutCommitShare = 0.3;
/** `verify` reads this many of the last writes, to see that the group serves. The audit reads all. */
const verifiedWrites = 24;
/** A group may refuse writes during a transfer, so it gets this many election timeouts between two. */
const timeoutsBetweenTransfers = 3;

export const generated: ScenarioDefinition<Promises> = {
  name: 'generated',
  about:
    'Thousands of reads and writes meet single faults, overlapping outages, delayed messages and crashes at file operations. Hooks are called at random, and all nodes are compared after each episode.',
  plan: (given) => ({
    workload: { ...registers, generator: () => nothing },
    adapt: withDeletes,
    duration: 0,
    nemeses: [
      ...nemesesOfReplicas,
      'crash-point',
      ...survivedCrashes(given.promises),
      ...(given.promises.toleratesClockJumps ? ['clock'] : []),
    ],
    leastSuccess: 0,
    acceptedCrashes: given.has('leave') ? given.service.clientNodes : [],
    steps: (controls) => steps(groupOf(controls, given, 'write', hasEpisodes(controls))),
  }),
};

async function steps(group: Group): Promise<string> {
  const { promises, clientNodes, now, soFar } = group;
  const operate = hasEpisodes(group) ? createLoad(group) : createLoadWithoutEpisodes(group);
  let turn = 0;
  const firstLoad = { pause: () => milliseconds(20), perform: () => operate(turn++) };
  await alongside(group, [firstLoad], () => awaitLoad(group, 'write'));
  if (group.has('cas') || group.has('delete')) await tryUpdates(group);
  if (group.has('append')) {
    await tryOut(group, (attempt) => ({ action: 'append', key: 'trial', input: attempt + 1 }));
    await tryOut(group, () => ({ action: 'list', key: 'trial', input: null }));
  }
  await group.roles();
  let verifiedAt = 0;
  const transfers = createTransfers(group);
  const maintain = () => group.hook({ action: 'maintain', input: null, node: group.random.pick(clientNodes) });
  return generate(group, {
    operate,
    clients: clientsFor(group, clientNodes),
    rate: 100,
    reactsWithin: promises.electionTimeout,
    faults: [...faultChoices(group, transfers), ...membershipChoices(group, transfers)],
    hooks: [
      ...snapshotHooks(group),
      ...(group.has('transfer') ? [transfers.call] : []),
      ...(group.has('maintain') ? [maintain] : []),
    ],
    replicas: replicasOf(group, transfers),
    crashes: {
      targets: () => ['all', ...group.cluster.nodes],
      nemeses: () => survivedCrashes(promises),
      hooksAt: (target) => hooksByName(group, ['snapshot', 'maintain'], clientNodes, target),
    },
    async verify() {
      const writes = calledIn(soFar().operations, { from: verifiedAt, to: now() }).filter(isUpdate);
      verifiedAt = now();
      const acknowledged = onePerKey(writes.filter(isOk));
      await group.readAll(clientNodes, hasEpisodes(group) ? acknowledged.slice(-verifiedWrites) : acknowledged);
      await group.roles();
    },
  });
}

/** Sees `cas` and `delete` succeed. Each attempt gets a key of its own, since an earlier one may still take effect. */
async function tryUpdates(group: Group): Promise<void> {
  const send: Group['send'] = async ({ action }) => {
    const { key = '', input, node } = await group.commit();
    return group.send(
      action === 'cas' ? { action, key, input: [input, 0], node } : { action: 'write', key, input: null, node },
    );
  };
  for (const action of ['cas', 'delete'].filter(group.has))
    await tryOut({ ...group, send }, () => ({ action, input: null }));
}

function replicasOf(group: Group, transfers: Transfers): Replicas {
  const { promises, clientNodes, send, hook, random } = group;
  return {
    nodes: () => clientNodes,
    crashes: () => survivedCrashes(promises),
    awaitWrite: (among) => transfers.suspendedFor(() => group.commit(among)),
    tryWrite: (among) => awaitSuccess(group, 4 * promises.electionTimeout, () => among.map(group.write)),
    readers: clientNodes,
    readNewest: (node) => send({ action: 'read', key: newestKey(group), input: null, node }),
    audit: (nodes, since) =>
      compareReplicas(group, nodes, readsToAudit(group, since, { write: 'read', cas: 'read', append: 'list' })),
    hooksAt: (node) =>
      ['transfer', 'snapshot', 'maintain'].filter(group.has).map((action) => () => {
        const input = action === 'transfer' ? random.pick(group.except([node])) : null;
        return hook({ action, node, input });
      }),
  };
}

interface Transfers {
  readonly call: RandomHook;
  /** Starts no transfer until the work is done. */
  suspendedFor<Result>(work: () => Promise<Result>): Promise<Result>;
}

function createTransfers({ promises, hook, random, except, now, soFar }: Group): Transfers {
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
  const setClockBack = () => tryInject('clock', { target: leader(), direction: 'backwards' });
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
  return group.has('leave') ? [{ kind: 'membership', inject }] : [];
}

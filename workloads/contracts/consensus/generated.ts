/** Generated histories of a consensus group. */
import { nothing } from '../../../harness/core/generators/generators.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault } from '../../../harness/core/model/steps.ts';
import type { NodeId, Operation } from '../../../harness/core/model/types.ts';
import type { ScenarioDefinition } from '../parts/definition.ts';
import { alongside, type RandomHook } from '../parts/generated/background.ts';
import { type FaultChoice, onEach, survivedCrashes } from '../parts/generated/faults.ts';
import { generate, turnsOn } from '../parts/generated/generate.ts';
import { isOk } from '../parts/history.ts';
import { createKeyPicker } from '../parts/rows/key-names.ts';
import { calledIn } from '../parts/rows/timeline.ts';
import { tryOut } from '../parts/try-out.ts';
import type { Promises } from './options.ts';
import { isUpdate, leaderAt } from './rules/periods.ts';
import { strandWrites } from './scenarios/elections.ts';
import { type Group, groupOf, onePerKey, snapshotHooks } from './scenarios/group.ts';
import { awaitLoad, registers } from './scenarios/scenario.ts';
import { askLeader } from './scenarios/split-brain.ts';

const shares = { lists: 0.2, updates: 0.6, atServingNode: 0.95, healsWithoutCommit: 0.3 };

/** A read returns the whole list, so lists are kept short. */
const operationsPerList = 40;
/** A group may refuse writes during a transfer, so it gets this many election timeouts between two. */
const timeoutsBetweenTransfers = 3;

export const generated: ScenarioDefinition<Promises> = {
  name: 'generated',
  about:
    'Thousands of reads and writes meet partitions, pauses and crashes of the leader, of followers and of all nodes. Hooks are called at random.',
  plan: (given) => ({
    workload: { ...registers, generator: () => nothing },
    duration: 0,
    nemeses: [
      'partition',
      'pause',
      'slow',
      ...survivedCrashes(given.promises),
      ...(given.promises.toleratesClockJumps ? ['clock'] : []),
    ],
    leastSuccess: 0,
    acceptedCrashes: given.has('leave') ? given.service.clientNodes : [],
    steps: (controls) => steps(groupOf(controls, given, 'write')),
  }),
};

async function steps(group: Group): Promise<string> {
  const { promises, clientNodes, now, soFar } = group;
  const operate = createLoad(group);
  await alongside(group, [{ pause: () => milliseconds(20), perform: operate }], () => awaitLoad(group, 'write'));
  if (group.has('append')) {
    await tryOut(group, (attempt) => ({ action: 'append', key: 'trial', input: attempt + 1 }));
    await tryOut(group, () => ({ action: 'list', key: 'trial', input: null }));
  }
  await group.roles();
  let verifiedAt = 0;
  const transfers = createTransfers(group);
  return generate(group, {
    operate,
    rate: 100,
    reactsWithin: promises.electionTimeout,
    faults: [...faultChoices(group, transfers), ...membershipChoices(group, transfers)],
    hooks: [...snapshotHooks(group), ...(group.has('transfer') ? [transfers.call] : [])],
    async verify() {
      const writes = calledIn(soFar().operations, { from: verifiedAt, to: now() }).filter(isUpdate);
      verifiedAt = now();
      await group.readAll(clientNodes, onePerKey(writes.filter(isOk)));
      await group.roles();
    },
  });
}

/** Most requests go to the node that served the last one, since followers may refuse. */
function createLoad({ random, send, clientNodes, has }: Group): () => Promise<Operation> {
  const nextKey = createKeyPicker(random);
  const listShare = has('append') && turnsOn(random) ? shares.lists : 0;
  let serving: NodeId | undefined;
  let lastValue = 0;
  let listOperations = 0;
  return async () => {
    const node = serving !== undefined && random.chance(shares.atServingNode) ? serving : random.pick(clientNodes);
    const isList = random.chance(listShare);
    const key = isList ? `l${Math.floor(listOperations++ / operationsPerList)}` : nextKey();
    const request = random.chance(shares.updates)
      ? { action: isList ? 'append' : 'write', input: ++lastValue }
      : { action: isList ? 'list' : 'read', input: null };
    const operation = await send({ ...request, key, node });
    if (isOk(operation) && isUpdate(operation)) serving = node;
    if (!isOk(operation) && node === serving) serving = undefined;
    return operation;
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
  const { promises, cluster, clientNodes, random, tryInject } = group;
  const leader = (): NodeId => leaderAt(group.soFar(), group.now()) ?? random.pick(clientNodes);
  const follower = (): NodeId => random.pick(group.except([leader()]));
  const crashKinds = survivedCrashes(promises);

  /** A node that is stuck shows only when the majority needs it, so the others must often commit before the heal. */
  async function lose(kind: string, target: NodeId): Promise<InjectedFault | undefined> {
    const fault = await (kind === 'partition' ? group.cutOff([target]) : tryInject(kind, { target }));
    if (fault === undefined || random.chance(shares.healsWithoutCommit)) return fault;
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
      const follower = group.random.pick((await group.roles()).followers);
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

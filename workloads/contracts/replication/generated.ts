/** Generated histories of a primary and its replicas. The primary fails only while all members agree, since no promise covers more. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { NodeId, Operation } from '#harness/core/model/types';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import { turnsOn } from '../../search/draws.ts';
import { aimedAt, type FaultChoice, onEach } from '../../search/faults.ts';
import type { Generation, Replicas } from '../../search/generation.ts';
import { clientsFor, newestKey, nodeOfClient } from '../../search/load.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import { createKeyPicker } from '../parts/rows/key-names.ts';
import { keysWrittenSince } from '../parts/rows/rows.ts';
import { retryInterval } from '../parts/rows/waits.ts';
import { canReadCopies, type Promises } from './options.ts';
import { backoffOf } from './rules/catch-up.ts';
import { firstClaimsOf } from './rules/primaries.ts';
import { promote, writeAtPrimary } from './scenarios/failovers.ts';
import { compare, type ReplicaSet, scenario, whileWritingElsewhere } from './scenarios/replica-set.ts';
import { lossesOfPrimary, promiseTestsOf, shardOutage } from './witnesses.ts';

/** What the clients know. */
interface Routing {
  primary: NodeId;
  /** A primary that is being replaced. An operator keeps readers away from it. */
  former: NodeId | undefined;
  /** No new request is sent. */
  isHeld: boolean;
  inFlight: number;
}

/** After each round, this many of the keys that it did not change are compared too. */
const olderKeys = 10;
const copyReadShare = 0.3;

const tears = ({ repairsTornWrites }: Promises): string[] => (repairsTornWrites ? ['torn-write'] : []);

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of writes, deletes and reads meet partitions, pauses and kills of one node at a time. The replicas also meet overlapping outages, delayed messages and crashes at file operations. The primary is replaced again and again if it can rejoin.',
  nemeses: [...nemesesOfReplicas, 'kill', 'crash-point'],
  moreNemeses: tears,
  hitsAllNodes: true,
  duration: () => 0,
  steps(set, { primary }) {
    const { promises, random, now, soFar } = set;
    const routing: Routing = { primary, former: undefined, isHeld: false, inFlight: 0 };
    let verifiedAt = 0;
    const replicas = replicasOf(set, routing);
    const faults = faultChoices(set, routing);
    return runSearch(set, {
      ...promiseTestsOf(set, faults, () => set.entryOf(routing.primary)),
      operate: createLoad(set, routing),
      clients: clientsFor(set.members),
      rate: 80,
      reactsWithin: seconds(1),
      faults,
      hasLastingFaults: !promises.rejoins,
      hooks: [],
      replicas,
      crashes: { targets: replicas.nodes, nemeses: replicas.crashes },
      async verify() {
        const keys = new Set([
          ...keysWrittenSince(soFar(), verifiedAt),
          ...random.shuffle(set.keys()).slice(0, olderKeys),
        ]);
        verifiedAt = now();
        if (!canReadCopies(set)) await set.sleep(promises.catchUpWithin + backoffOf(soFar()));
        await compare(set, set.members, [...keys]);
        // Equal copies do not show that a replica follows again, if nothing was written while it was away.
        const since = now();
        routing.primary = await writeAtPrimary(set);
        routing.former = undefined;
        await compare(set, set.members, keysWrittenSince(soFar(), since));
      },
    });
  },
});

const wasPrimaryReplaced = ({ soFar }: ReplicaSet): boolean => firstClaimsOf(soFar()).length > 1;

function replicasOf(set: ReplicaSet, routing: Routing): Replicas {
  const { promises, members, gateways, timeout } = set;
  const action = canReadCopies(set) ? 'readCopy' : 'read';
  return {
    nodes: () => members.filter((node) => node !== routing.primary),
    crashes: () => (promises.rejoins || !wasPrimaryReplaced(set) ? ['kill'] : []),
    electsLeader: false,
    servesWithin: timeout,
    writeAt: () => [set.change(set.entryOf(routing.primary), set.newKey())],
    floodAt: (_, writer) => set.change(set.entryOf(routing.primary), `flood${writer}`),
    readers: canReadCopies(set) || gateways.length === 0 ? members : gateways,
    readNewest: (node) => set.send({ action, key: newestKey(set), input: null, node }),
    audit: (nodes, since) => compareReplicas(set, nodes, readsToAudit(set, since, { write: action })),
  };
}

function createLoad(set: ReplicaSet, routing: Routing): Generation['operate'] {
  const { random, members } = set;
  const nextKey = createKeyPicker(random, set.keys());
  const deletes = turnsOn(random);
  const readShare = canReadCopies(set) ? copyReadShare : 0;
  function operate(client: number): Promise<Operation> {
    const { primary, former } = routing;
    // Each client reads from one member, so that one that hangs does not hold up all of them.
    const node = nodeOfClient(members, client);
    if (node !== former && random.chance(readShare))
      return set.send({ action: 'readCopy', key: nextKey(), input: null, node });
    // A later write to the same key would hide the loss of this one.
    if (node === former) return set.change(set.entryOf(former), set.newKey());
    return set.change(set.entryOf(primary), nextKey(), deletes);
  }
  return async (client) => {
    while (routing.isHeld) await set.sleep(retryInterval);
    routing.inFlight++;
    return operate(client).finally(() => routing.inFlight--);
  };
}

const replicasBeside = ({ faultRandom, members }: ReplicaSet, primary: NodeId): NodeId[] =>
  faultRandom.shuffle(members.filter((node) => node !== primary));

/** Without `rejoins`, a member may restart in the role that its config file gives it. So members restart only under the first primary. */
function faultChoices(set: ReplicaSet, routing: Routing): FaultChoice[] {
  const { promises, cluster, members, gateways } = set;
  const ofMembers = [...replicaChoices(set, routing), ...primaryChoices(set, routing)];
  // Losing what decides on failovers may cause one, after which the former primary must rejoin by itself.
  const others = promises.rejoins ? cluster.nodes.filter((node) => !members.includes(node)) : gateways;
  const ofOthers = onEach(set, ['pause', 'kill'], others);
  if (promises.rejoins) return [...ofMembers, ...ofOthers];
  const isRestart = ({ kind, restarts }: FaultChoice): boolean => restarts === true || kind === 'restart';
  const inject = async (choice: FaultChoice): Promise<InjectedFault | undefined> =>
    isRestart(choice) && wasPrimaryReplaced(set) ? undefined : choice.inject();
  return [...ofMembers.map((choice) => ({ ...choice, inject: () => inject(choice) })), ...ofOthers];
}

function replicaChoices(set: ReplicaSet, routing: Routing): FaultChoice[] {
  const { promises, members, tryInject } = set;
  const crashKinds = ['kill', ...tears(promises)];
  return ['partition', 'pause', ...crashKinds].flatMap((kind) =>
    members.slice(1).map((_, position) => ({
      kind,
      restarts: crashKinds.includes(kind),
      inject() {
        const replicas = members.filter((node) => node !== routing.primary);
        return tryInject(kind, aimedAt(kind, replicas[position] as NodeId));
      },
    })),
  );
}

function primaryChoices(set: ReplicaSet, routing: Routing): FaultChoice[] {
  const { promises, has } = set;
  const canRejoin = has('rejoin') || promises.rejoins === true;
  const failsOverByItself = promises.failoverWithin !== undefined && !has('promote');
  const choices: FaultChoice[] = [];
  if (canRejoin) {
    for (const kind of lossesOfPrimary) choices.push({ kind: 'failover', inject: () => failOver(set, routing, kind) });
  }
  if (canRejoin && has('writeElsewhere'))
    choices.push({ kind: shardOutage, inject: () => failOverBesideOthers(set, routing) });
  if (promises.toleratesRestart && (canRejoin || !failsOverByItself))
    choices.push({ kind: 'restart', inject: () => restart(set, routing) });
  if (has('switchover')) choices.push({ kind: 'switchover', inject: () => switchOver(set, routing) });
  return choices.map((choice) => ({ ...choice, hitsPrimary: true }));
}

async function failOver(set: ReplicaSet, routing: Routing, kind: string): Promise<InjectedFault> {
  const former = routing.primary;
  const replicas = replicasBeside(set, former);
  routing.former = former;
  const { since, heal } = await set.inject(kind, aimedAt(kind, former));
  await promote(set, replicas);
  routing.primary = await set.primary(replicas);
  return {
    since,
    async heal() {
      // An operator lets no write reach a former primary until it has rejoined, not even through a gateway.
      routing.isHeld = set.has('rejoin');
      if (routing.isHeld) await set.within(set.patience, () => routing.inFlight === 0);
      await heal();
      await rejoin(set, former, routing.primary);
      routing.isHeld = false;
    },
  };
}

/** Other faults may hit the gateways too, so only this one comes with writes to another shard. */
async function failOverBesideOthers(set: ReplicaSet, routing: Routing): Promise<undefined> {
  await whileWritingElsewhere(set, async () => {
    const loss = await failOver(set, routing, set.faultRandom.pick(lossesOfPrimary));
    await loss.heal();
    return 'the primary was lost';
  });
}

/** The primary restarts before anybody asks for a failover. */
async function restart(set: ReplicaSet, routing: Routing): Promise<undefined> {
  const former = routing.primary;
  await (await set.inject('kill', { target: former })).heal();
  routing.primary = await writeAtPrimary(set);
  if (routing.primary !== former) await rejoin(set, former, routing.primary);
}

/** The primary hands over to a replica that has just been paused, and so is behind. */
async function switchOver(set: ReplicaSet, routing: Routing): Promise<undefined> {
  const successor = set.faultRandom.pick(replicasBeside(set, routing.primary));
  const paused = await set.inject('pause', { target: successor });
  await set.sleep(milliseconds(100));
  await paused.heal();
  const handOver = (): Promise<unknown> =>
    set.repeatHook({ action: 'switchover', node: routing.primary, input: successor });
  await handOver();
  // A set that elects its primary may choose another member once the former one has stepped down.
  if (set.promises.failoverWithin !== undefined && (await set.findPrimary([successor], set.patience)) === undefined) {
    routing.primary = await set.primary();
    if (routing.primary !== successor) await handOver();
  }
  routing.primary = await set.primary([successor]);
}

async function rejoin({ has, repeatHook }: ReplicaSet, former: NodeId, primary: NodeId): Promise<void> {
  if (has('rejoin')) await repeatHook({ action: 'rejoin', node: former, input: primary });
}

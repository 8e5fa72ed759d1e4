/** Generated histories of a quorum store. */

import { seconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import { turnsOn } from '../../search/draws.ts';
import { type FaultChoice, onEach, survivedCrashes } from '../../search/faults.ts';
import type { Generation, Replicas } from '../../search/generation.ts';
import { clientsFor, newestKey, nodeOfClient } from '../../search/load.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import { hooksByName } from '../parts/hooks.ts';
import { nemesesOfDamage, promisedDamages, unpromisedDamages } from '../parts/minority.ts';
import { membershipHooks } from '../parts/replicas/membership.ts';
import { createKeyPicker, randomKey } from '../parts/rows/key-names.ts';
import { largest } from './scenarios/scripts.ts';
import { clockTolerance, converge, readsOfUpdates, repairHooks, type Store, scenario } from './scenarios/store.ts';

const shares = { reads: 0.4, deletes: 0.2, sets: 0.2, races: 0.1, roundsWithRepair: 0.5, healsWithSwap: 0.5 };

/** A read returns the whole set, so sets are kept small. */
const operationsPerSet = 30;
/** Before a heal, the clients may swap to the nodes that they could not reach, and send up to this many reads. */
const readsAfterSwap = 40;

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of reads, writes and deletes meet single faults, overlapping outages, delayed messages and crashes at file operations. The hooks are called at random, and all nodes are compared after each round.',
  nemeses: (promises) => [
    ...nemesesOfReplicas,
    'crash-point',
    ...nemesesOfDamage(promises),
    ...survivedCrashes(promises),
    ...(promises.toleratesClockSkew ? ['clock'] : []),
  ],
  timeouts: 0,
  mustMeasure: ['availableWithin', 'repairedWithin'],
  steps(store) {
    const { promises, has, faultRandom: random, now, soFar } = store;
    let verifiedAt = 0;
    return runSearch(store, {
      operate: createLoad(store),
      clients: clientsFor(store.clientNodes),
      rate: 80,
      reactsWithin: promises.availableWithin ?? seconds(2),
      faults: faultChoices(store),
      hooks: repairHooks(store),
      replicas: store.storage.length > 1 ? replicasOf(store) : undefined,
      crashes: {
        targets: () => ['all', ...store.storage],
        nemeses: () => survivedCrashes(store.promises),
        hooksAt: (target) => hooksByName(store, ['repair'], store.storage, target),
      },
      async verify() {
        const reads = readsOfUpdates(soFar(), verifiedAt);
        verifiedAt = now();
        // Otherwise the next fault would never meet a replica that is behind.
        const repairs = promises.consistency === 'eventual' || random.chance(shares.roundsWithRepair);
        if (repairs && promises.repairedWithin !== undefined) await converge(store, 'automatic', reads);
        else if (repairs && has('repair')) await converge(store, 'hook', reads);
        await store.serve(reads);
      },
    });
  },
});

function replicasOf(store: Store): Replicas {
  const { promises, storage, clientNodes, random, ask, timeout } = store;
  return {
    nodes: () => storage,
    crashes: () => survivedCrashes(promises),
    damages: promisedDamages(promises),
    unpromised: unpromisedDamages(promises),
    hooks: membershipHooks.filter(store.has),
    electsLeader: false,
    servesWithin: timeout,
    writeAt(nodes) {
      const coordinators = clientNodes.filter((node) => nodes.includes(node) || !storage.includes(node));
      return coordinators.map((node) => ask({ action: 'write', key: randomKey(random), node }));
    },
    floodAt: (node, writer) => ask({ action: 'write', key: `flood${writer}`, node }),
    readers: clientNodes,
    readNewest: (node) => ask({ action: 'read', key: newestKey(store), node }),
    async audit(nodes, since) {
      // The copies come first, because an ordinary read may repair them.
      if (store.has('readCopy'))
        await compareReplicas(store, storage, readsToAudit(store, since, { write: 'readCopy', delete: 'readCopy' }));
      return compareReplicas(
        store,
        nodes,
        readsToAudit(store, since, { write: 'read', delete: 'read', add: 'members' }),
      );
    },
  };
}

/** Each client keeps its coordinator, so that one that hangs does not hold up all of them. */
function createLoad({ random, ask, sleep, clientNodes, has }: Store): Generation['operate'] {
  const nextKey = createKeyPicker(random);
  const deleteShare = has('delete') && turnsOn(random) ? shares.deletes : 0;
  const setShare = has('add') && turnsOn(random) ? shares.sets : 0;
  const raceShare = turnsOn(random) ? shares.races : 0;
  const coordinators = random.shuffle(clientNodes);
  const updating = new Set<string>();
  let setOperations = 0;
  return async (client) => {
    const node = nodeOfClient(coordinators, client);
    if (random.chance(setShare)) {
      const key = `s${Math.floor(setOperations++ / operationsPerSet)}`;
      return ask({ action: random.pick(['add', 'members']), key, node });
    }
    const key = nextKey();
    if (updating.has(key) || random.chance(shares.reads)) return ask({ action: 'read', key, node });
    updating.add(key);
    const [update] = await Promise.all([
      ask({ action: random.chance(deleteShare) ? 'delete' : 'write', key, node }),
      random.chance(raceShare) && ask({ action: 'write', key }),
    ]);
    await sleep(clockTolerance);
    updating.delete(key);
    return update;
  };
}

function faultChoices(store: Store): FaultChoice[] {
  const { promises, storage, cluster, clientNodes, faultRandom: random, reach, tryInject, now } = store;
  const enough = store.sizeFor(largest(promises));
  async function leaveClients(size: number): Promise<InjectedFault> {
    const nodes = random.shuffle(storage);
    await reach(nodes.slice(0, size));
    const since = now();
    return {
      since,
      async heal() {
        if (size >= enough && promises.availableWithin !== undefined) await store.serve(store.reads);
        // Once all nodes are connected, hints and repairs hide which of them had the writes.
        if (random.chance(shares.healsWithSwap)) {
          await reach(nodes.toReversed().slice(0, store.sizeFor(promises.readQuorum)));
          await store.attempt(readsOfUpdates(store.soFar(), since).slice(-readsAfterSwap));
        }
        await reach(storage);
      },
    };
  }
  const sizes = storage.map((_, position) => position).slice(1);
  const skewClock = () =>
    tryInject('clock', { target: random.pick(clientNodes), direction: 'forwards', offsetMs: 60_000 });
  return [
    ...[...sizes, ...sizes].map((size) => ({ kind: 'partition', inject: () => leaveClients(size) })),
    ...onEach(store, survivedCrashes(promises), ['all', ...cluster.nodes]),
    ...onEach(store, ['pause'], cluster.nodes),
    { kind: 'slow', inject: () => tryInject('slow', { target: 'all', meanMs: 30, jitterMs: 30 }) },
    ...(promises.toleratesClockSkew ? [{ kind: 'clock', inject: skewClock }] : []),
  ];
}

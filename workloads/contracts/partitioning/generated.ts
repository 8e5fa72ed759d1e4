/** Generated histories of a sharded store. */

import { milliseconds, seconds } from '#harness/core/model/define';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import { turnsOn } from '../../search/draws.ts';
import { type FaultChoice, isolating, onEach, survivedCrashes } from '../../search/faults.ts';
import type { Generation, Replicas } from '../../search/generation.ts';
import { clientsFor, newestKey, nodeOfClient } from '../../search/load.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import { createKeyPicker } from '../parts/rows/key-names.ts';
import { inBatches, keysWrittenSince } from '../parts/rows/rows.ts';
import { createMover, type FirstCall, type Mover, perform } from './scenarios/mover.ts';
import { needsMove } from './scenarios/moves.ts';
import { type Owners, type Shards, scenario } from './scenarios/shards.ts';

const shares = { scans: 0.02, reads: 0.5, movingKeys: 0.2, interruptedMoves: 0.3 };

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of reads, writes and deletes meet moves and slow links. If the data survives a kill, each node is also cut off, paused and crashed, and shards meet overlapping outages, delayed messages, and crashes during moves and at file operations.',
  nemeses: [...nemesesOfReplicas, 'crashes', 'crash-point'],
  duration: () => 0,
  steps(shards, first) {
    const { promises, has, clientNodes, now, soFar } = shards;
    const mover = needsMove.isMet(shards) ? createMover(shards, first, shards.vary('move', 'join')) : undefined;
    let verifiedAt = 0;
    return runSearch(shards, {
      operate: createLoad(shards, mover),
      clients: clientsFor(clientNodes),
      rate: 80,
      reactsWithin: Math.max(seconds(1), promises.othersServeWithin ?? 0),
      faults: [...faultChoices(shards, first), ...(mover ? moveChoices(shards, mover) : [])],
      hooks: [],
      replicas:
        promises.survives === 'nothing' || shards.cluster.nodes.length < 2 ? undefined : replicasOf(shards, first),
      crashes: {
        targets: () => [...new Set(first.values())],
        nemeses: () => survivedCrashes(promises),
      },
      async verify() {
        const keys = new Set([...keysWrittenSince(soFar(), verifiedAt), ...first.keys()]);
        verifiedAt = now();
        await shards.sleep(promises.maxStaleness);
        await inBatches([...keys], (key) => shards.ask('read', key));
        // The next fault must not be blamed for a link that is still down from this one.
        const owners = await shards.ownersOf([...first.keys()]);
        const oneKeyPerOwner = new Map([...owners].map(([key, owner]) => [owner, key]));
        for (const key of oneKeyPerOwner.values()) {
          await inBatches(clientNodes, (node) => shards.insist(() => ({ action: 'read', key, input: null, node })));
        }
        if (has('scan')) await shards.ask('scan');
      },
    });
  },
});

/** The shards take the part of replicas, and the routers must agree. */
function replicasOf(shards: Shards, owners: Owners): Replicas {
  const { promises, clientNodes, timeout } = shards;
  return {
    nodes: () => [...new Set(owners.values())],
    crashes: () => survivedCrashes(promises),
    electsLeader: false,
    servesWithin: timeout,
    writeAt: () => [shards.change(shards.router(), shards.newKey())],
    readers: clientNodes,
    readNewest: (node) => shards.send({ action: 'read', key: newestKey(shards), input: null, node }),
    audit: (nodes, since) => compareReplicas(shards, nodes, readsToAudit(shards, since, { write: 'read' })),
  };
}

function createLoad(shards: Shards, mover: Mover | undefined): Generation['operate'] {
  const { promises, random, send } = shards;
  const nextKey = createKeyPicker(random, shards.keys());
  const deletes = turnsOn(random);
  return (client) => {
    const node = nodeOfClient(shards.clientNodes, client);
    if (promises.completeScans && random.chance(shares.scans)) return send({ action: 'scan', input: null, node });
    const key = mover !== undefined && random.chance(shares.movingKeys) ? random.pick(mover.moving()) : nextKey();
    return random.chance(shares.reads)
      ? send({ action: 'read', key, input: null, node })
      : shards.change(node, key, deletes);
  };
}

function faultChoices(shards: Shards, owners: Owners): FaultChoice[] {
  const { promises, cluster } = shards;
  const slow = { kind: 'slow', inject: () => shards.slowLinks() };
  // Such a store may drop the keys of a node that does not answer, which would leave nothing to check.
  if (promises.survives === 'nothing') return [slow];
  const owning = [...new Set(owners.values())];
  // `survives` speaks only of the disks of the owners.
  const others = cluster.nodes.filter((node) => !owning.includes(node));
  return [
    slow,
    ...onEach(shards, survivedCrashes(promises), owning),
    ...onEach(shards, ['kill'], others),
    ...onEach(shards, ['pause'], cluster.nodes),
    ...isolating(shards, cluster.nodes),
  ];
}

/** A move is a round of its own, because only a crash of its source or its target may interrupt it. */
function moveChoices(shards: Shards, mover: Mover): FaultChoice[] {
  const { promises, cluster, faultRandom: random, sleep } = shards;
  let canMove = true;
  const withCrash: FirstCall = async (phase, { source, target }) => {
    const calling = shards.hook(phase);
    await sleep(milliseconds(random.int(0, 400)));
    const crash = await shards.crash(random.pick([source, target]));
    await sleep(milliseconds(random.int(100, 1000)));
    await crash.heal();
    return calling;
  };
  async function inject(): Promise<undefined> {
    if (!canMove) return;
    const slow = await shards.slowLinks(random.pick([1, 5, 20]));
    const isInterrupted = promises.survives !== 'nothing' && random.chance(shares.interruptedMoves);
    canMove = await perform(shards, mover.next(), isInterrupted ? withCrash : shards.hook);
    await slow.heal();
    if (!canMove) return;
    await mover.confirm();
    mover.turnBack();
  }
  // As many turns as each other kind has.
  return cluster.nodes.map(() => ({ kind: 'move', inject }));
}

/** Generated histories of a primary and its replicas. */

import { seconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import { compareReplicas, readsToAudit } from '../../search/audit.ts';
import type { Crashes, Replicas } from '../../search/generation.ts';
import { clientsFor, newestKey } from '../../search/load.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { without } from '../../search/play/state.ts';
import { runSearch } from '../../search/search.ts';
import { floodKey, largeKey } from '../parts/rows/padding.ts';
import { keysWrittenSince } from '../parts/rows/rows.ts';
import { canReadCopies, failsOverByItself, groupsIn, mayDisturbPrimary } from './options.ts';
import { backoffOf } from './rules/catch-up.ts';
import { writeAtPrimary } from './scenarios/failovers.ts';
import { compare, type ReplicaSet, scenario } from './scenarios/replica-set.ts';
import { crashesOf, createOverlaps, type Overlaps, otherNodesOf, wasPrimaryReplaced } from './search/overlaps.ts';
import { createLoad, type Routing } from './search/routing.ts';
import { faultChoices, tears } from './search/single-faults.ts';
import { promiseTestsOf } from './witnesses.ts';

/** After each round, this many of the keys that it did not change are compared too. */
const olderKeys = 10;

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of writes, deletes and reads meet overlapping outages, delayed messages and crashes at file operations. They hit the replicas, and as far as the promises allow, the primary and whatever decides on failovers.',
  nemeses: [...nemesesOfReplicas, 'crash-point'],
  moreNemeses: (promises) => [...crashesOf(promises), ...tears(promises)],
  hitsAllNodes: true,
  duration: () => 0,
  steps(set, { primary }) {
    const { promises, members } = set;
    const routing: Routing = { primary, former: undefined, isHeld: false, inFlight: 0 };
    const overlaps = createOverlaps(set, routing);
    const replicas = replicasOf(set, routing, overlaps);
    const faults = faultChoices(set, routing, overlaps);
    return runSearch(
      { ...overlaps.controls, maintained: members },
      {
        ...promiseTestsOf(set, faults, () => set.entryOf(routing.primary)),
        operate: createLoad(set, routing),
        clients: clientsFor(members),
        rate: 80,
        reactsWithin: promises.electionTimeout ?? seconds(1),
        faults,
        hasLastingFaults: !promises.rejoins,
        hooks: [],
        replicas,
        crashes: crashesAmong(set, replicas),
        verify: verifying(set, routing, overlaps),
      },
    ).finally(overlaps.stopFollowing);
  },
});

function verifying(set: ReplicaSet, routing: Routing, overlaps: Overlaps): () => Promise<void> {
  const { promises, members, random, now, soFar } = set;
  let verifiedAt = 0;
  return async () => {
    const keys = new Set([...keysWrittenSince(soFar(), verifiedAt), ...random.shuffle(set.keys()).slice(0, olderKeys)]);
    verifiedAt = now();
    await overlaps.stopFollowing();
    if (!canReadCopies(set)) await set.sleep(promises.catchUpWithin + backoffOf(soFar()));
    await compare(set, members, [...keys]);
    // Equal copies do not show that a replica follows again, if nothing was written while it was away.
    const since = now();
    routing.primary = await writeAtPrimary(set);
    routing.former = undefined;
    await compare(set, members, keysWrittenSince(soFar(), since));
    overlaps.reset();
  };
}

function replicasOf(set: ReplicaSet, routing: Routing, { allows }: Overlaps): Replicas {
  const { promises, members, gateways, timeout } = set;
  const action = canReadCopies(set) ? 'readCopy' : 'read';
  const includesPrimary = mayDisturbPrimary(set);
  const withoutPrimary = (): NodeId[] => members.filter((node) => node !== routing.primary);
  const write = () => set.change(set.entryOf(routing.primary), set.newKey());
  return {
    nodes: () => (includesPrimary ? members : withoutPrimary()),
    groups: groupsIn(set, otherNodesOf(set)),
    allows,
    rolled: () => (promises.survives === undefined ? withoutPrimary() : [...members, ...otherNodesOf(set)]),
    primary: () => routing.primary,
    gateways,
    failsOverWithin: includesPrimary && failsOverByItself(set) ? promises.failoverWithin : undefined,
    crashes: () => (promises.rejoins || !wasPrimaryReplaced(set) ? crashesOf(promises) : []),
    unpromised: unpromisedOf(set),
    ...(promises.maxWritePause !== undefined && { shortestPartition: 1.5 * promises.maxWritePause + seconds(1) }),
    electsLeader: false,
    servesWithin: timeout,
    writeAt: (present) => (!includesPrimary || present.includes(routing.primary) ? [write()] : []),
    floodAt: (_, writer) => set.change(set.entryOf(routing.primary), floodKey(writer)),
    writeLarge: () => set.change(set.entryOf(routing.primary), largeKey),
    readers: canReadCopies(set) || gateways.length === 0 ? members : gateways,
    readNewest: (node) => set.send({ action, key: newestKey(set), input: null, node }),
    audit: (nodes, since) => compareReplicas(set, nodes, readsToAudit(set, since, { write: action })),
  };
}

/** `allows` leaves out those that may not crash now. */
const crashesAmong = (set: ReplicaSet, { crashes }: Replicas): Crashes => ({
  targets: () => ['all', ...set.members, ...otherNodesOf(set)],
  nemeses: crashes,
});

function unpromisedOf(set: ReplicaSet): string[] {
  const spared = without(set.cluster.nodes, [...set.members, ...otherNodesOf(set)]);
  const ofOthers = spared.length === 0 ? [] : [`${spared.join(', ')} met no fault alone (\`rejoins\`: not promised)`];
  if (!mayDisturbPrimary(set)) return ['the primary met only single faults (`rejoins`: not promised)', ...ofOthers];
  if (set.promises.survives !== undefined) return ofOthers;
  return [
    'the primary was never upgraded, and no crash overlapped a fault of it (`survives`: not promised)',
    ...ofOthers,
  ];
}

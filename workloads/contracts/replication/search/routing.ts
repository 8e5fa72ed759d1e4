/** Where the clients of a search send their requests. */

import { milliseconds } from '#harness/core/model/define';
import type { NodeId, Operation } from '#harness/core/model/types';
import { turnsOn } from '#workloads/search/draws';
import type { Generation } from '#workloads/search/generation';
import { nodeOfClient } from '#workloads/search/load';
import { createKeyPicker } from '../../parts/rows/key-names.ts';
import { retryInterval } from '../../parts/rows/waits.ts';
import { canReadCopies } from '../options.ts';
import type { ReplicaSet } from '../scenarios/replica-set.ts';

/** What the clients know. */
export interface Routing {
  primary: NodeId;
  /** A primary that is being replaced. An operator keeps readers away from it. */
  former: NodeId | undefined;
  /** No new request is sent. */
  isHeld: boolean;
  inFlight: number;
}

const copyReadShare = 0.3;
const pollInterval = milliseconds(250);

export function createLoad(set: ReplicaSet, routing: Routing): Generation['operate'] {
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

/** Asks each member for its role until the result is called, and routes to the one that has last begun to claim it. */
export function followTakeovers(set: ReplicaSet, routing: Routing): () => Promise<void> {
  const claiming = new Set([routing.primary]);
  async function ask(node: NodeId): Promise<void> {
    const { completion } = await set.send({ action: 'isPrimary', input: null, node });
    if (completion.type !== 'ok') return;
    if (completion.output === true) claiming.add(node);
    else claiming.delete(node);
    const latest = [...claiming].at(-1) ?? routing.primary;
    if (latest === routing.primary) return;
    routing.former = routing.primary;
    routing.primary = latest;
  }
  const stops = set.members.map((node) => set.every(pollInterval, 1, () => ask(node)));
  return async () => void (await Promise.all(stops.map((stop) => stop())));
}

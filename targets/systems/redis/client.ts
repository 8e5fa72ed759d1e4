/** Clients of Redis: lists that grow and sets. Each speaks to the server that it is told to, and in a cluster to whom that names. */

import type { ClientFactory } from '../../../harness/core/model/target.ts';
import type { Completion, Invocation, NodeId } from '../../../harness/core/model/types.ts';
import { wordsOf } from '../../../harness/core/util/errors.ts';
import { sessionClient } from '../parts/session-client.ts';
import { type Connection, connect } from './connection.ts';
import { replicasAmong } from './server.ts';

/** `append` and `read` of a list: `RPUSH` and `LRANGE`. */
export const appendClient: ClientFactory = (cluster, variant) => collectionClient('append', cluster, variant);
/** `add` and `read` of a set: `SADD` and `SMEMBERS`. */
export const setClient: ClientFactory = (cluster, variant) => collectionClient('add', cluster, variant);

const collectionClient = (
  action: 'append' | 'add',
  ...[cluster, { waitsForReplicas }]: Parameters<ClientFactory>
): ReturnType<ClientFactory> => {
  const replicas = waitsForReplicas === true ? replicasAmong(cluster.nodes.length) : 0;
  const carry = async (invocation: Invocation, { send }: Connection, node: NodeId): Promise<Completion> => {
    const { input, key = '' } = invocation;
    if (invocation.action === 'read') {
      const values = await (action === 'add' ? send('SMEMBERS', key) : send('LRANGE', key, '0', '-1'));
      return { type: 'ok', output: (values as readonly string[]).map((value) => JSON.parse(value)) };
    }
    if (invocation.action !== action) throw new Error(`there is no action ${invocation.action} here, but ${action}`);
    await send(action === 'add' ? 'SADD' : 'RPUSH', key, JSON.stringify(input));
    // The history names the node that was asked first.
    const done: Completion = { type: 'ok', output: node === (invocation.node ?? cluster.node) ? null : { by: node } };
    return replicas === 0 ? done : copied(send, replicas, done);
  };
  return sessionClient(cluster, { connect, carry, isRefusal, redirected });
};

/** The write was done; whether it will last is only known once the replicas have it. */
async function copied(send: Connection['send'], replicas: number, done: Completion): Promise<Completion> {
  try {
    const count = Number(await send('WAIT', String(replicas), '700'));
    return count >= replicas ? done : { type: 'info', error: `${count} of ${replicas} replicas have it` };
  } catch (error) {
    return { type: 'info', error: `nobody knows whether replicas have it: ${wordsOf(error)}` };
  }
}

export const isRefusal = (error: unknown): boolean =>
  error instanceof Error && certainFailures.some(({ begins }) => error.message.startsWith(begins));

/** `MOVED 3999 n2:6379` */
const redirected = (error: unknown): NodeId | undefined =>
  error instanceof Error ? /^MOVED \d+ ([^:]+):\d+$/.exec(error.message)?.[1] : undefined;

/**
 * Answers of the server after which a command certainly was not performed, each with its reason. Everything else is `info`:
 * it may have happened.
 */
export const certainFailures: readonly { readonly begins: string; readonly because: string }[] = [
  { begins: 'LOADING ', because: 'refused on arrival: the server is still reading its data' },
  { begins: 'MISCONF ', because: 'refused on arrival: the server can no longer write to its disk' },
  { begins: 'OOM ', because: 'refused on arrival: the memory limit is reached' },
  { begins: 'READONLY ', because: 'refused on arrival: the server is a replica' },
  { begins: 'MOVED ', because: 'refused on arrival: another server has this slot' },
  { begins: 'CLUSTERDOWN ', because: 'refused on arrival: the server does not see a majority of the cluster' },
];

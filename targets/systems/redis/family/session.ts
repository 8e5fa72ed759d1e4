/** The numbers are one set. It has one key, and so lies in one shard of a cluster. */

import { chunk } from 'es-toolkit';
import type { Redis } from 'ioredis';
import { errorMessage } from '#harness/core/util/errors';
import { type Endpoint, ownName, type Session, type SessionOptions } from '#harness/databases/family';
import { open } from '../connection.ts';

/** How long `WAIT` waits. */
const replicatedWithinMs = 2000;
/** A replica that an operator has promoted has no replicas to wait for. The braces put the key beside the set. */
const promotedKey = `{${ownName}}:promoted`;

/** The servers that a Sentinel lists for such a request, each by the names of its fields. */
export async function listOf(
  sentinel: Redis,
  ...words: readonly string[]
): Promise<Readonly<Record<string, string>>[]> {
  const lists = (await sentinel.call('sentinel', ...words)) as string[][];
  return lists.map((list) => Object.fromEntries(chunk(list, 2)));
}

export async function connect(endpoint: Endpoint, { kind, writes, ofMembers }: SessionOptions): Promise<Session> {
  const client = await (kind === 'router' && ofMembers ? openPrimary(endpoint, ofMembers) : open(endpoint));
  const read = async (): Promise<number[]> => (await client.smembers(ownName)).map(Number);
  const isOfCluster = async (): Promise<boolean> => (await client.info('cluster')).includes('cluster_enabled:1');
  return {
    prepare: async () => {},
    async add(value) {
      await client.sadd(ownName, value);
      if (writes.wait === undefined || (await client.exists(promotedKey))) return;
      const confirmed = await client.wait(writes.wait, replicatedWithinMs);
      if (confirmed < Number(writes.wait)) throw new Error(`only ${confirmed} of ${writes.wait} replicas confirmed it`);
    },
    read,
    async readCopy() {
      if (!(await isOfCluster())) return read();
      await client.readonly();
      return unlessMoved(read()).finally(() => client.readwrite());
    },
    leads: async () => (await isPrimary(client)) && (await unlessMoved(client.scard(ownName))) !== null,
    async promote() {
      await client.call('replicaof', 'no', 'one');
      // A server may forbid `CONFIG`.
      await client.config('SET', 'min-replicas-to-write', 0).catch(() => {});
      await client.set(promotedKey, 1);
    },
    close: () => client.disconnect(),
  };
}

/** With `ROLE`, a login would need one more permission. */
const isPrimary = async (client: Redis): Promise<boolean> => (await client.info('replication')).includes('role:master');

/** Null if the key is in another shard. */
const unlessMoved = <Result>(request: Promise<Result>): Promise<Result | null> =>
  request.catch((error: unknown) => {
    if (errorMessage(error).startsWith('MOVED')) return null;
    throw error;
  });

/** As the guidelines for Sentinel's clients say: ask for the address, and check the role there. The connection then stays. */
async function openPrimary(endpoint: Endpoint, access: NonNullable<SessionOptions['ofMembers']>): Promise<Redis> {
  const sentinel = await open(endpoint);
  const [primary] = await listOf(sentinel, 'masters').finally(() => sentinel.disconnect());
  const client = await open({
    login: access.login,
    tls: access.tls,
    host: primary?.ip ?? '',
    port: Number(primary?.port),
  });
  if (await isPrimary(client).catch(() => false)) return client;
  client.disconnect();
  throw new Error('the server that Sentinel names is no primary');
}

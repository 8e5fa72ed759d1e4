/** Clients of one ZooKeeper server. A register is a znode, and a lock is an ephemeral znode with its own session. */
import type { ClientFactory } from '#harness/core/model/target';
import type { Json, VariantSettings } from '#harness/core/model/types';
import { clientsOf, Refusal } from '../parts/actions.ts';
import { type Grant, lockActions, registerActions, type Versioned } from '../parts/versioned.ts';
import { openSession } from './connection.ts';

async function lockAt(address: string, key: string, ttlMs: number): Promise<Grant | undefined> {
  const { create, get, close } = await openSession(address, ttlMs);
  const own = crypto.randomUUID();
  const found = (await create(key, own, true)) ? await get(key) : undefined;
  if (found?.value === own) return { token: found.createdZxid, release: close };
  await close();
  return undefined;
}

async function connect(address: string, { syncsBeforeRead }: VariantSettings) {
  const session = await openSession(address, 10_000);
  const { create, set, sync, get } = session;
  return {
    ...session,
    async get(key: string) {
      if (syncsBeforeRead === true) await sync();
      return get(key);
    },
    // Znodes are never deleted, so the last `set` succeeds if another client created the znode concurrently.
    put: async (key: string, value: Json) => (await set(key, value)) || (await create(key, value)) || set(key, value),
    replace: (key: string, found: Versioned | undefined, value: Json) =>
      found === undefined ? create(key, value) : set(key, value, found.version),
    lock: (key: string, ttlMs: number) => lockAt(address, key, ttlMs),
  };
}

const clientOf = clientsOf(connect);
const lock: ClientFactory = (cluster, variant) => clientOf(lockActions())(cluster, variant);

const replicaClient = clientOf({
  async add({ create }, { input }) {
    if (!(await create(String(input), input))) throw new Refusal('precondition');
  },
  // The root also has the server's own znode.
  read: async ({ children }) => (await children()).map(Number).filter(Number.isInteger),
});

export const clients = { register: clientOf(registerActions), lock, 'replicated-set': replicaClient };

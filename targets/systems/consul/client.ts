/** The clients of the patterns. */
import type { Json, VariantSettings } from '#harness/core/model/types';
import { clientsOf } from '../parts/actions.ts';
import { registerActions, type Versioned } from '../parts/versioned.ts';
import { connect } from './connection.ts';

async function connectToRegisters(address: string, { reads }: VariantSettings) {
  const agent = await connect(address);
  return {
    ...agent,
    async get(key: string): Promise<Versioned | undefined> {
      const [found] = (await agent.send<{ Value: string; ModifyIndex: number }[]>('GET', `kv/${key}?${reads}`)) ?? [];
      return found && { value: JSON.parse(atob(found.Value)) as Json, version: found.ModifyIndex };
    },
    replace: (key: string, found: Versioned | undefined, value: Json) =>
      agent.put(`${key}?cas=${found?.version ?? 0}`, value),
  };
}

export const registerClient = clientsOf(connectToRegisters)(registerActions);

/** Each member of a set is one key. */
export const setClient = clientsOf(connect)({
  add: ({ put }, { key, input }) => put(`${key}/${input}`, input),
  read: async ({ keysIn }, { key }) => (await keysIn(key, 'consistent')).map(Number),
});

export const replicaClient = clientsOf(connect)({
  add: ({ put }, { input }) => put(`members/${input}`, input),
  read: async ({ keysIn }) => (await keysIn('members', 'stale')).map(Number),
});

/** A lock implemented as a key attached to a lease. The fencing token is the revision that created the key. */
import type { ClientFactory } from '#harness/core/model/target';
import type { Json } from '#harness/core/model/types';
import { clientsOf } from '../parts/actions.ts';
import { endpointAt } from '../parts/http.ts';
import { type Locks, lockActions } from '../parts/versioned.ts';
import { encode, parse, type Range } from './client.ts';
import { post } from './connection.ts';

function locksAt(address: string): Locks {
  const call = <T>(path: string, body: object): Promise<T> => post(address, path, body, 2000);
  const putAt = (key: string, revision: number, value: Json, lease = '0') =>
    call<{ readonly succeeded?: boolean; readonly header: { readonly revision: string } }>('kv/txn', {
      compare: [{ key: encode(key), target: 'MOD', result: 'EQUAL', mod_revision: revision }],
      success: [{ request_put: { key: encode(key), value: encode(JSON.stringify(value)), lease } }],
    });
  return {
    async get(key) {
      const found = (await call<Range>('kv/range', { key: encode(key) })).kvs?.[0];
      return found && { value: parse(found.value), version: Number(found.mod_revision) };
    },
    replace: async (key, found, value) => (await putAt(key, found?.version ?? 0, value)).succeeded === true,
    async lock(key, ttlMs) {
      const { ID } = await call<{ readonly ID: string }>('lease/grant', { TTL: Math.ceil(ttlMs / 1000) });
      const { succeeded, header } = await putAt(key, 0, null, ID);
      return succeeded === true
        ? { token: Number(header.revision), release: () => call('lease/revoke', { ID }) }
        : undefined;
    },
  };
}

const clientOf = clientsOf(async (address) => ({ ...endpointAt(address), ...locksAt(address) }));

export const lockClient: ClientFactory = (cluster, variant) => clientOf(lockActions())(cluster, variant);

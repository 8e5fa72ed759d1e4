// What other users and operators do on the same cluster. It changes only keys under `other/`, which are not checked.
import type { ConsensusOptions, ContractCall } from 'pitchpole';
import { encoded, otherKeys } from './api.ts';

type Post = ContractCall['post'];
type Maintenance = NonNullable<ConsensusOptions['hooks']>['maintain'];

const all = { key: encoded(otherKeys), range_end: encoded(`${otherKeys}~`) };

const grantLease = async (post: Post): Promise<string> =>
  (await post<{ ID: string }>('/v3/lease/grant', { TTL: 2 })).ID;

export const neighbours = {
  // The lease is left to expire.
  async lease({ post }) {
    const ID = await grantLease(post);
    await post('/v3/kv/put', { key: encoded(`${otherKeys}${ID}`), lease: ID, prev_kv: true });
    await post('/v3/lease/keepalive', { ID });
    await post('/v3/lease/timetolive', { ID, keys: true });
    await post('/v3/lease/leases', {});
  },
  async lock({ post }) {
    const lease = await grantLease(post);
    const name = encoded(`${otherKeys}lock`);
    await post('/v3/lock/unlock', { key: (await post<{ key: string }>('/v3/lock/lock', { name, lease })).key });
    const { leader } = await post<{ leader: { key: string } }>('/v3/election/campaign', { name, lease });
    await post('/v3/election/proclaim', { leader });
    await post('/v3/election/leader', { name });
    await post('/v3/election/resign', { leader });
    await post('/v3/lease/revoke', { ID: lease });
  },
  async ranges({ post }) {
    const sorted = { ...all, sort_order: 'DESCEND', sort_target: 'MOD', min_mod_revision: 1 };
    const requests = [{ request_range: sorted }, { request_txn: { success: [{ request_delete_range: all }] } }];
    await post('/v3/kv/txn', { compare: [{ ...all, target: 'VERSION', version: 0 }], failure: requests });
    await post('/v3/kv/range', { ...all, count_only: true, serializable: true });
  },
  async users({ node, post }) {
    const [name, perm] = [`user of ${node}`, { permType: 'READWRITE', ...all }];
    await post('/v3/auth/user/add', { name, password: 'first' });
    await post('/v3/auth/user/changepw', { name, password: 'second' });
    await post('/v3/auth/role/add', { name });
    await post('/v3/auth/role/grant', { name, perm });
    await post('/v3/auth/user/grant', { user: name, role: name });
    await post('/v3/auth/user/get', { name });
    await post('/v3/auth/role/get', { role: name });
    for (const path of ['user/list', 'role/list', 'status']) await post(`/v3/auth/${path}`, {});
    await post('/v3/auth/role/revoke', { role: name, ...all });
    await post('/v3/auth/user/revoke', { name, role: name });
    await post('/v3/auth/role/delete', { role: name });
    await post('/v3/auth/user/delete', { name });
  },
  async monitor({ get, post }) {
    for (const path of ['health', 'livez', 'readyz', 'version', 'metrics', 'debug/vars']) await get(`/${path}`);
    for (const path of ['alarm', 'hash', 'hashkv']) await post(`/v3/maintenance/${path}`, {});
  },
  async backUp({ node, address }) {
    const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(5000) };
    await (await fetch(`http://${address(node)}/v3/maintenance/snapshot`, request)).arrayBuffer();
  },
} satisfies Maintenance;

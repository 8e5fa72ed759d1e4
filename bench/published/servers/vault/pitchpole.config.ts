// Vault with its integrated Raft storage. A node is unsealed whenever it is found sealed, as an operator's script would do.
import { setTimeout as sleep } from 'node:timers/promises';
import { type ContractCall, consensus, defineService } from 'pitchpole';
import { ask, only, started, textOf } from '../kit.ts';

const token = 'test';

const call = <Answer>(address: string | undefined, path: string, body?: object, as = token): Promise<Answer> =>
  ask(`${address}/v1/${path}`, body === undefined ? 'GET' : 'POST', body, { 'x-vault-token': as });

/** That of the cluster which was initialized last. */
let key = '';

/** When each node was last sent the key. A joining node that gets it twice can later stay active without the leadership of Raft. */
const keySentAt = new Map<string, number>();
const unsealTimeMs = 5000;

async function unsealIfNeeded(address: string): Promise<Record<string, boolean>> {
  const health = await call<Record<string, boolean>>(address, 'sys/health');
  if (health.sealed === false) keySentAt.delete(address);
  if (health.initialized && health.sealed && Date.now() - (keySentAt.get(address) ?? 0) > unsealTimeMs) {
    keySentAt.set(address, Date.now());
    await call(address, 'sys/unseal', { key });
  }
  return health;
}

async function initialize(address: string | undefined): Promise<void> {
  const shares = { secret_shares: 1, secret_threshold: 1 };
  const { keys, root_token: root } = await call<{ keys: [string]; root_token: string }>(address, 'sys/init', shares);
  [key] = keys;
  keySentAt.clear();
  await unsealIfNeeded(String(address));
  const createToken = () =>
    call<{ auth?: object }>(address, 'auth/token/create-orphan', { id: token, policies: ['root'] }, root);
  while ((await createToken()).auth === undefined) await sleep(500);
  await call(address, 'sys/mounts/kv', { type: 'kv-v2' });
}

interface Secret {
  readonly data: { readonly data: { readonly input: number }; readonly metadata: { readonly version: number } };
}

async function read({ key: name, get }: ContractCall<unknown>): Promise<{ value: number; version: number } | null> {
  const secret = await get<Secret | null>(`/v1/kv/data/${name}`);
  return secret && { value: secret.data.data.input, version: secret.data.metadata.version };
}

const send = ({ node, address }: ContractCall<unknown>, method: string, path: string) =>
  textOf(fetch(`http://${address(node)}/v1/${path}`, { method, headers: { 'x-vault-token': token } }));

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 8200),
    async assemble(addresses) {
      const { n1 } = addresses;
      if (!(await call<{ initialized: boolean }>(n1, 'sys/init')).initialized) await initialize(n1);
      for (const address of Object.values(addresses)) await unsealIfNeeded(address);
      const { data } = await call<{ data: { config: { servers: { voter: boolean }[] } } }>(
        n1,
        'sys/storage/raft/configuration',
      );
      const { data: written } = await call<Partial<Secret>>(n1, 'kv/data/ready', { data: { input: 1 } });
      const isReady = written !== undefined && data.config.servers.filter(({ voter }) => voter).length === 3;
      return isReady ? 'three voters, and a secret can be written' : undefined;
    },
    async inspect(address) {
      const { sealed, standby } = await unsealIfNeeded(address);
      return { isActive: sealed === false && standby === false };
    },
    leads: ({ isActive }) => isActive === true,
    http: { headers: { 'x-vault-token': token } },
    implements: consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      // A deletion keeps the version of a secret, so a check of that version is no compare-and-set.
      client: {
        read,
        write: ({ key: name, input, post }) => post(`/v1/kv/data/${name}`, { data: { input } }),
        delete: (request) => send(request, 'DELETE', `kv/data/${request.key}`),
      },
      hooks: {
        transfer: ({ post }) => post('/v1/sys/step-down', {}),
        maintain: {
          rotate: ({ post }) => post('/v1/sys/rotate', {}),
          backUp: (request) => send(request, 'GET', 'sys/storage/raft/snapshot'),
          grant: ({ post }) =>
            post('/v1/sys/policies/acl/reader', { policy: 'path "other/*" { capabilities = ["read"] }' }),
          async mount(request) {
            await send(request, 'DELETE', 'sys/mounts/other');
            await request.post('/v1/sys/mounts/other', { type: 'kv' });
          },
        },
      },
    }),
  }),
);

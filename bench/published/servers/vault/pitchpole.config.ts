// Vault with its integrated Raft storage. A node is unsealed whenever it is found sealed, as an operator's script would do.
import { setTimeout as sleep } from 'node:timers/promises';
import { consensus, defineService } from 'pitchpole';
import { ask, only, started } from '../kit.ts';

const token = 'test';

const call = <Answer>(address: string | undefined, path: string, body?: object, as = token): Promise<Answer> =>
  ask(`${address}/v1/${path}`, body === undefined ? 'GET' : 'POST', body, { 'x-vault-token': as });

/** That of the cluster which was initialized last. */
let key = '';

async function initialize(address: string | undefined): Promise<void> {
  const shares = { secret_shares: 1, secret_threshold: 1 };
  const { keys, root_token: root } = await call<{ keys: [string]; root_token: string }>(address, 'sys/init', shares);
  [key] = keys;
  await call(address, 'sys/unseal', { key });
  const createToken = () =>
    call<{ auth?: object }>(address, 'auth/token/create-orphan', { id: token, policies: ['root'] }, root);
  while ((await createToken()).auth === undefined) await sleep(500);
  await call(address, 'sys/mounts/kv', { type: 'kv' });
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 8200),
    async assemble(addresses) {
      const { n1 } = addresses;
      if (!(await call<{ initialized: boolean }>(n1, 'sys/init')).initialized) await initialize(n1);
      for (const address of Object.values(addresses)) await call(address, 'sys/unseal', { key });
      const { data } = await call<{ data: { config: { servers: { voter: boolean }[] } } }>(
        n1,
        'sys/storage/raft/configuration',
      );
      return data.config.servers.filter(({ voter }) => voter).length === 3 ? 'three voters' : undefined;
    },
    async inspect(address) {
      const { initialized, sealed, standby } = await call<Record<string, boolean>>(address, 'sys/health');
      if (initialized && sealed) await call(address, 'sys/unseal', { key });
      return { isActive: sealed === false && standby === false };
    },
    leads: ({ isActive }) => isActive === true,
    http: { headers: { 'x-vault-token': token } },
    implements: consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: {
        write: ({ key: name, input, post }) => post(`/v1/kv/${name}`, { input }),
        read: async ({ key: name, get }) =>
          (await get<{ data: { input: number } } | null>(`/v1/kv/${name}`))?.data.input ?? null,
      },
    }),
  }),
);

// The requests and the maintenance of `examples/etcd`, with authentication turned on.
import { type ContractCall, consensus, type Json } from 'pitchpole';
import { client, hooks } from '#bench/published/etcd-api';
import { conda, only } from '../../kit/containers.ts';
import { threeMembers, withSnapshots } from '../../kit/etcd.ts';

type Call = Pick<ContractCall, 'post'>;

const root = { name: 'root', password: 'test' };

const logIn = async ({ post }: Call): Promise<string> =>
  (await post<{ token: string }>('/v3/auth/authenticate', root)).token;

/** Sends the requests of each function with the token of its session, or with a new one. */
function asRoot<Functions extends object>(functions: Functions): Functions {
  const entries = Object.entries(functions).map(([name, perform]) => [
    name,
    async (call: Call & { readonly session?: string }) => {
      const headers = { Authorization: call.session ?? (await logIn(call)) };
      return perform({ ...call, post: (path: string, body: Json) => call.post(path, body, headers) });
    },
  ]);
  return Object.fromEntries(entries);
}

async function setup({ post }: Call): Promise<void> {
  await post('/v3/auth/user/add', { ...root, options: { no_password: false } });
  await post('/v3/auth/role/add', { name: 'root' });
  await post('/v3/auth/user/grant', { user: 'root', role: 'root' });
  await post('/v3/auth/enable', {});
}

const { read, write, cas } = client;

export default only(
  threeMembers(
    consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: { open: logIn, ...asRoot({ read, write, cas }) },
      hooks: { maintain: asRoot(hooks.maintain) },
    }),
    withSnapshots((...flags) => conda('etcd', ...flags, '--bcrypt-cost', '4')),
    { setup },
  ),
);

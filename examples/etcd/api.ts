// The operations and hooks of etcd, through its JSON gateway. Keys and values are in Base64.
import type { ConsensusOptions, ContractCall, WatchEvent } from 'pitchpole';

type Post = ContractCall['post'];
type KeyValue = { key: string; value?: string; mod_revision: string };
type Member = { ID: string; peerURLs: string[]; isLearner?: true };

/** The prefix of the keys that `neighbours.ts` writes. */
export const otherKeys = 'other/';

export const encoded = (text: string | number): string => btoa(String(text));

const eventOf = ({ key, value, mod_revision }: KeyValue): WatchEvent => ({
  key: atob(key),
  value: value === undefined ? null : Number(atob(value)),
  version: mod_revision,
});

export const client = {
  write: ({ key, input, post }) => post('/v3/kv/put', { key: encoded(key), value: encoded(input) }),
  delete: ({ key, post }) => post('/v3/kv/deleterange', { key: encoded(key) }),
  async read({ key, post }) {
    const { kvs } = await post<{ kvs?: [KeyValue] }>('/v3/kv/range', { key: encoded(key) });
    return kvs === undefined ? null : eventOf(kvs[0]);
  },
  async cas({ key, input: [expected, value], post }) {
    const { succeeded } = await post<{ succeeded?: true }>('/v3/kv/txn', {
      compare: [{ key: encoded(key), target: 'VALUE', value: encoded(expected) }],
      success: [{ request_put: { key: encoded(key), value: encoded(value) } }],
    });
    return succeeded === true;
  },
  async watch({ input, node, address, signal, emit }) {
    const request = { key: encoded('\0'), range_end: encoded('\0'), start_revision: input ?? 0 };
    const body = JSON.stringify({ create_request: request });
    const response = await fetch(`http://${address(node)}/v3/watch`, { method: 'POST', body, signal });
    let unfinished = '';
    for await (const chunk of response.body ?? []) {
      const lines = `${unfinished}${Buffer.from(chunk)}`.split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) {
        const { result } = JSON.parse(line) as { result?: { canceled?: true; events?: { kv: KeyValue }[] } };
        if (result === undefined || result.canceled) throw new Error(line);
        emit((result.events ?? []).map(({ kv }) => eventOf(kv)).filter(({ key }) => !key.startsWith(otherKeys)));
      }
    }
  },
} satisfies ConsensusOptions['client'];

const urlOf = (node: string): string => `http://${node}:2380`;

const membersOf = async (post: Post): Promise<Member[]> =>
  (await post<{ members: Member[] }>('/v3/cluster/member/list', { linearizable: true })).members;

const memberOf = async (post: Post, node: string): Promise<Member | undefined> =>
  (await membersOf(post)).find(({ peerURLs }) => peerURLs.includes(urlOf(node)));

// A hook is repeated if its answer was lost, so each looks at the members first.
export const hooks = {
  transfer: async ({ input, post }) =>
    post('/v3/maintenance/transfer-leadership', { targetID: (await memberOf(post, input))?.ID }),
  async leave({ input, post }) {
    const member = await memberOf(post, input);
    if (member === undefined) return;
    // A new member starts only if `--initial-cluster` names exactly the members. Ours names all three, so only one may be out.
    if ((await membersOf(post)).length < 3) throw new Error('Another member is out.');
    await post('/v3/cluster/member/remove', { ID: member.ID });
  },
  async addLearner({ input, post }) {
    const member = await memberOf(post, input);
    if (member === undefined) await post('/v3/cluster/member/add', { peerURLs: [urlOf(input)], isLearner: true });
  },
  async join({ input, post }) {
    const member = await memberOf(post, input);
    if (member === undefined || member.isLearner) await post('/v3/cluster/member/promote', { ID: member?.ID });
  },
  maintain: {
    async compact({ post }) {
      const { header } = await post<{ header: { revision: string } }>('/v3/maintenance/status', {});
      await post('/v3/kv/compaction', { revision: header.revision });
    },
    defragment: ({ post }) => post('/v3/maintenance/defragment', {}),
    async grant({ post }) {
      await post('/v3/auth/role/add', { name: 'reader' });
      await post('/v3/auth/role/grant', { name: 'reader', perm: { permType: 'READ', key: encoded('any') } });
      await post('/v3/auth/role/delete', { role: 'reader' });
    },
  },
} satisfies ConsensusOptions['hooks'];

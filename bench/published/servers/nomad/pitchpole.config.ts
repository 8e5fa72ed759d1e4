// Three servers of Nomad, with its variables as registers. Its servers join by gossip, so it has no hooks for members.
import { type ContractCall, consensus, defineService } from 'pitchpole';
import { ask, only, started, textOf } from '../kit.ts';

interface Agent {
  readonly stats: { readonly raft: Readonly<Record<'state' | 'term' | 'applied_index', string>> };
}

interface Variable {
  readonly Items: { readonly value: string } | null;
  readonly ModifyIndex: number;
}

/** Stores `value` if the variable was last changed at `index`. Otherwise returns the variable as it is. */
async function conflictOf(call: ContractCall<unknown>, index: number, value: number): Promise<Variable | undefined> {
  const body = JSON.stringify({ Items: { value: String(value) } });
  const url = `http://${call.address(call.node)}/v1/var/${call.key}?cas=${index}`;
  const response = await fetch(url, { method: 'PUT', body });
  if (response.status === 409) return (await response.json()) as Variable;
  await textOf(Promise.resolve(response));
  return undefined;
}

/** Nomad documents that a plain read can be stale just after an election. A write that is refused goes through the log. */
async function read(call: ContractCall<unknown>): Promise<{ value: number; version: number } | null> {
  const found = await conflictOf(call, Number.MAX_SAFE_INTEGER, 0);
  if (found === undefined) throw new Error('A write with an impossible index succeeded.');
  return found.Items?.value === undefined ? null : { value: Number(found.Items.value), version: found.ModifyIndex };
}

async function cas(call: ContractCall<readonly [number, number]>): Promise<boolean> {
  const [expected, value] = call.input;
  const found = await read(call);
  if (found?.value !== expected) return false;
  return (await conflictOf(call, found.version, value)) === undefined || cas(call);
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 4646),
    async inspect(address) {
      const { state, term, applied_index } = (await ask<Agent>(`${address}/v1/agent/self`)).stats.raft;
      return { state, term: Number(term), applied: Number(applied_index) };
    },
    leads: ({ state, term }) => state === 'Leader' && { term: Number(term) },
    progress: ({ applied }) => Number(applied),
    async assemble({ n1 }) {
      // A variable can be written only when the leader has created the key for its encryption.
      await textOf(fetch(`http://${n1}/v1/var/ready`, { method: 'PUT', body: '{"Items":{"value":"1"}}' }));
      return 'a variable can be written';
    },
    implements: consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: {
        write: ({ key, input, put }) => put(`/v1/var/${key}`, { Items: { value: String(input) } }),
        delete: ({ key, node, address }) =>
          textOf(fetch(`http://${address(node)}/v1/var/${key}`, { method: 'DELETE' })),
        read,
        cas,
      },
      hooks: {
        async transfer({ input, get, put }) {
          const { Servers } = await get<{ Servers: { ID: string; Node: string }[] }>('/v1/operator/raft/configuration');
          const successor = Servers.find(({ Node }) => Node === `${input}.global`);
          await put(`/v1/operator/raft/transfer-leadership?id=${successor?.ID}`, {});
        },
        snapshot: ({ node, address }) => textOf(fetch(`http://${address(node)}/v1/operator/snapshot?stale`)),
        maintain: {
          collect: ({ put }) => put('/v1/system/gc', {}),
          rotate: ({ put }) => put('/v1/operator/keyring/rotate?now=true', {}),
        },
      },
    }),
  }),
);

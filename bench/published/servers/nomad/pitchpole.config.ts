// Three servers of Nomad, with its variables as registers.
import { consensus, defineService } from 'pitchpole';
import { ask, only, started, textOf } from '../kit.ts';

interface Agent {
  readonly stats: { readonly raft: { readonly state: string; readonly term: string } };
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 4646),
    async inspect(address) {
      const { state, term } = (await ask<Agent>(`${address}/v1/agent/self`)).stats.raft;
      return { state, term: Number(term) };
    },
    leads: ({ state, term }) => state === 'Leader' && { term: Number(term) },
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
        async read({ key, get }) {
          const found = await get<{ Items: { value: string } } | null>(`/v1/var/${key}`);
          return found && Number(found.Items.value);
        },
      },
    }),
  }),
);

// Three servers of Consul, with consistent reads of its key-value store.
import { consensus, defineService } from 'pitchpole';
import { ask, only, started } from '../kit.ts';

interface Agent {
  readonly Stats: { readonly raft: { readonly state: string; readonly term: string } };
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 8500),
    async inspect(address) {
      const { state, term } = (await ask<Agent>(`${address}/v1/agent/self`)).Stats.raft;
      return { state, term: Number(term) };
    },
    leads: ({ state, term }) => state === 'Leader' && { term: Number(term) },
    implements: consensus({
      electionTimeout: '2s',
      survives: 'power-loss',
      client: {
        write: ({ key, input, put }) => put(`/v1/kv/${key}`, input),
        async read({ key, get }) {
          const found = await get<[{ Value: string }] | null>(`/v1/kv/${key}?consistent`);
          return found && Number(atob(found[0].Value));
        },
      },
    }),
  }),
);

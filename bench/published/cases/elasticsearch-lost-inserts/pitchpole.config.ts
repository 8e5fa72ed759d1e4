// Inserts documents, and lists them once all copies are in service again.
import { defineService, httpClient } from 'pitchpole';
import { only, smallJava } from '../../kit/containers.ts';

interface Found {
  readonly hits: { readonly hits: readonly { readonly _id: string }[] };
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: () => ({ ...smallJava(), dataFolder: '/data' }),
    inspect: '/_cluster/health?local=true',
    formed: (states) => Object.values(states).every((state) => state.number_of_nodes === 3),
    survives: 'nothing',
    electionTimeout: '3s',
    clients: {
      deliveries: httpClient({
        add: ({ input, put }) => put(`/test/number/${input}`, {}),
        async read({ get, post }) {
          await get('/_cluster/health?wait_for_status=green&wait_for_nodes=3');
          await post('/test/_refresh');
          const { hits } = await post<Found>('/test/_search', { size: 100_000, fields: [] });
          return hits.hits.map(({ _id }) => Number(_id));
        },
      }),
    },
  }),
);

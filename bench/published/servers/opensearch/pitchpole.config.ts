// Three nodes of OpenSearch, each with a copy of one shard. Documents are inserted, and listed once all copies are in service.
import { defineService, httpClient } from 'pitchpole';
import { ask, only, started } from '../kit.ts';

interface Found {
  readonly hits: { readonly hits: readonly { readonly _id: string }[] };
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 9200),
    health: '/',
    async assemble({ n1 }) {
      await ask(`${n1}/test`, 'PUT', { settings: { number_of_replicas: 2, max_result_window: 100_000 } });
      const { active_shards: copies } = await ask<{ active_shards: number }>(`${n1}/_cluster/health/test`);
      return copies === 3 ? 'the index has three copies' : undefined;
    },
    survives: 'power-loss',
    electionTimeout: '6s',
    clients: {
      deliveries: httpClient({
        add: ({ input, put }) => put(`/test/_doc/${input}`, {}),
        async read({ get, post }) {
          await get('/_cluster/health/test?wait_for_status=green&wait_for_nodes=3&timeout=1s');
          await post('/test/_refresh');
          const { hits } = await post<Found>('/test/_search?allow_partial_search_results=false', {
            size: 100_000,
            _source: false,
          });
          return hits.hits.map(({ _id }) => Number(_id));
        },
      }),
    },
  }),
);

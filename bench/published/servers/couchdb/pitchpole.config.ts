// Three nodes of CouchDB. Each value is a document of its own, so that no update conflicts with another.
import { defineService, httpClient } from 'pitchpole';
import { ask, only, started } from '../kit.ts';

const headers = { authorization: `Basic ${btoa('admin:test')}` };

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 5984),
    health: '/_up',
    async assemble({ n1 }) {
      const members = await ask<Record<string, string[]>>(`${n1}/_membership`, 'GET', undefined, headers);
      if (members.all_nodes?.length !== 3 || members.cluster_nodes?.length !== 3) return undefined;
      const { ok, error } = await ask<{ ok?: true; error?: string }>(`${n1}/test?n=3`, 'PUT', undefined, headers);
      return ok || error === 'file_exists' ? 'the database has three copies' : undefined;
    },
    survives: 'power-loss',
    electionTimeout: '10s',
    clients: {
      deliveries: httpClient(
        {
          add: ({ input, put }) => put(`/test/${input}`, {}),
          // A listing of the database reads one copy, which may still be catching up. So this lists each copy.
          async read({ get }) {
            const values = new Set<number>();
            for (const node of (await get<{ cluster_nodes: string[] }>('/_membership')).cluster_nodes) {
              const copy = (await get<string[]>(`/_node/${node}/_all_dbs`)).find((name) => name.includes('/test.'));
              const path = `/_node/${node}/${encodeURIComponent(String(copy))}/_all_docs`;
              for (const { id } of (await get<{ rows: { id: string }[] }>(path)).rows) values.add(Number(id));
            }
            return [...values];
          },
        },
        { headers },
      ),
    },
  }),
);

// Three nodes of dqlite, through the key-value demo that comes with go-dqlite. It answers errors with the status 200.
import { defineService, httpClient } from 'pitchpole';
import { foundedByFirst, only } from '../kit.ts';

function checked(answer: unknown): string {
  const text = String(answer ?? '').trim();
  if (text.startsWith('Error:') && !text.includes('no rows')) throw new Error(text);
  return text;
}

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: foundedByFirst(import.meta.url, 8000),
    survives: 'power-loss',
    electionTimeout: '6s',
    clients: {
      register: httpClient({
        write: async ({ key, input, put }) => checked(await put(`/${key}`, input)),
        async read({ key, get }) {
          const text = checked(await get(`/${key}`));
          return text.includes('no rows') ? null : Number(text);
        },
      }),
    },
  }),
);

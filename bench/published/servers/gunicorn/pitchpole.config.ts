// Gunicorn with three workers, which share one listener and one SQLite database.
import { defineService, httpClient } from 'pitchpole';
import { only, started } from '../kit.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: started(import.meta.url, 8000),
    survives: 'power-loss',
    clients: {
      register: httpClient({
        write: ({ key, input, put }) => put(`/${key}`, input),
        read: ({ key, get }) => get(`/${key}`),
      }),
    },
  }),
);

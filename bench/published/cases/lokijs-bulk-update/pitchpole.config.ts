import { defineService, index } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    implements: index({
      lag: 'none',
      survives: 'nothing',
      client: {
        write: ({ key, input, put }) => put(`/items/${key}`, { price: input }),
        writeMany: ({ input, put }) =>
          put(
            '/items',
            input.map(({ key, value }) => ({ key, price: value })),
          ),
        delete: (call) => call.delete(`/items/${call.key}`),
        read: ({ key, get }) => get(`/items/${key}`),
        find: ({ input, get }) => get(`/items?price=${input}`),
        range: ({ input, get }) => get(`/items?from=${input.from}&to=${input.to}`),
      },
    }),
  }),
);

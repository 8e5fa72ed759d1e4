import { defineService, index } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => ({ ...go(), dataFolder: '/data' }),
    implements: index({
      lag: 'none',
      survives: 'power-loss',
      searchableDuringRebuild: true,
      repairsTornWrites: true,
      client: {
        write: ({ key, input, put }) => put(`/rows/${key}/${input}`),
        delete: (call) => call.delete(`/rows/${call.key}`),
        read: ({ key, get }) => get(`/rows/${key}`),
        find: ({ input, get }) => get(`/index/${input}/${input + 1}`),
        range: ({ input, get }) => get(`/index/${input.from}/${input.to + 1}`),
      },
      hooks: { rebuild: ({ post }) => post('/rebuild') },
    }),
  }),
);

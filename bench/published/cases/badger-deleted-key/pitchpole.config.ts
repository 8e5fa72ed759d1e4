import { defineService, index } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  nodes: 1,
  container: () => ({ ...go(), dataFolder: '/data' }),
  implements: index({
    lag: 'none',
    survives: 'kill',
    client: {
      write: ({ key, input, put }) => put(`/rows/${key}/${input}`),
      delete: (call) => call.delete(`/rows/${call.key}`),
      read: ({ key, get }) => get(`/rows/${key}`),
      find: ({ input, get }) => get(`/index/${input}`),
    },
    hooks: { rebuild: ({ post }) => post('/collect') },
  }),
});

export default only(service);

import { defineService, rateLimit } from 'pitchpole';
import { node, only, replicas } from '../../kit/containers.ts';

const service = defineService({
  name: 'service',
  programs: {},
  ...replicas(node()),
  implements: rateLimit({
    algorithm: 'fixed-window',
    limit: 10,
    per: '2s',
    // The end of a window is stored in whole seconds.
    tick: '1s',
    scope: 'user',
    shared: true,
    client: { request: ({ key, get }) => get(`/search/${key}`) },
  }),
});

export default only(service);

import { defineService, rateLimit } from 'pitchpole';
import { node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => node(),
    implements: rateLimit({
      algorithm: 'fixed-window',
      limit: 10,
      per: '2s',
      scope: 'user',
      startsAtFirstRequest: true,
      client: { request: ({ key, get }) => get(`/search?user=${key}`) },
    }),
  }),
);

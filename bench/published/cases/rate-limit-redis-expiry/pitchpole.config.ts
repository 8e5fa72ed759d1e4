import { defineService, rateLimit } from 'pitchpole';
import { node, only, replicas } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    ...replicas(node()),
    implements: rateLimit({
      algorithm: 'fixed-window',
      limit: 10,
      per: '2s',
      scope: 'user',
      startsAtFirstRequest: true,
      shared: true,
      client: { request: ({ key, get }) => get(`/search?user=${key}`) },
    }),
  }),
);

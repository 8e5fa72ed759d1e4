import { defineService, rateLimit } from 'pitchpole';
import { documented, node, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    programs: {},
    nodes: 1,
    container: () => node(),
    implements: rateLimit({
      algorithm: 'fixed-window',
      limit: 10,
      per: '2s',
      scope: 'user',
      ...documented({ startsAtFirstRequest: true }),
      client: { request: ({ key, get }) => get(`/search?user=${key}`) },
    }),
  }),
);

import { defineService, rateLimit } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => go(),
    implements: rateLimit({
      algorithm: 'fixed-window',
      limit: 65535,
      per: '1s',
      scope: 'user', // the bug needs a limit above 31,622 a second
      client: {
        request: ({ key, get }) => get(`/search?user=${key}`),
        consume: ({ key, input, get }) => get(`/search?user=${key}&cost=${input}`),
      },
    }),
  }),
);

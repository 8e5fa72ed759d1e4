import { defineService, rateLimit } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => go(),
    implements: rateLimit({
      algorithm: 'token-bucket',
      limit: 2500,
      per: '1s',
      burst: 5000,
      scope: 'user',
      startsFull: true,
      client: {
        request: ({ key, post }) => post(`/consume/${key}/1`),
        consume: ({ key, input, post }) => post(`/consume/${key}/${input}`),
        remaining: ({ key, get }) => get(`/remaining/${key}`),
        retryAfter: ({ key, get }) => get(`/wait/${key}`),
      },
    }),
  }),
);

import { defineService, rateLimit } from 'pitchpole';
import { go, only } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    nodes: 1,
    container: () => go(),
    implements: rateLimit({
      algorithm: 'token-bucket',
      limit: 10,
      per: '2s',
      burst: 10,
      scope: 'user',
      tick: '200ms',
      startsFull: true,
      ignoresRejected: true,
      client: {
        request: ({ key, get }) => get(`/take/${key}/1`),
        consume: ({ key, input, get }) => get(`/take/${key}/${input}`),
        remaining: ({ key, get }) => get(`/left/${key}`),
      },
    }),
  }),
);

import { defineService, rateLimit } from 'pitchpole';
import { only, python, replicas } from '../../kit/containers.ts';

export default only(
  defineService({
    name: 'service',
    ...replicas(python()),
    implements: rateLimit({
      algorithm: 'sliding-log',
      limit: 10,
      per: '2s',
      scope: 'user',
      shared: true,
      ignoresRejected: true,
      client: {
        request: ({ key, post }) => post(`/consume/${key}/1`),
        consume: ({ key, input, post }) => post(`/consume/${key}/${input}`),
        remaining: ({ key, get }) => get(`/remaining/${key}`),
        retryAfter: ({ key, get }) => get(`/wait/${key}`),
        reset: ({ key, post }) => post(`/reset/${key}`),
      },
    }),
  }),
);

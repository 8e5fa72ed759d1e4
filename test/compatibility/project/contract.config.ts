/** A user's config file as it was written for `7f2163ce`. Never edit it. */
import { defineConfig, defineService, rateLimit } from 'pitchpole';

const limiter = defineService({
  name: 'limiter',
  programs: { app: { entry: './limiter.mjs', ports: [8080] } },
  implements: rateLimit({
    algorithm: 'token-bucket',
    limit: 5,
    per: '1s',
    burst: 10,
    scope: 'user',
    client: { request: ({ key, get }) => get('/search', { 'x-user': key }) },
  }),
});

export default defineConfig({ targets: [limiter] });

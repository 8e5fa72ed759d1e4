/** A user's config file as it was written for `5dab48c2`. Never edit it. */
import { defineConfig, defineService, rateLimit } from 'pitchpole';

const quota = defineService({
  name: 'quota',
  module: new URL('./quota.mjs', import.meta.url),
  implements: rateLimit({ algorithm: 'sliding-log', limit: 5, per: '15m', scope: 'user' }),
});

export default defineConfig({ targets: [quota] });

import Redis from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { redisUrl, serve } from './serve.mjs';

const points = 10;
const storeClient = new Redis(redisUrl).on('error', (error) => console.error(`${error}`));
const limiter = new RateLimiterRedis({ storeClient, points, duration: 2 });

serve(async ({ path: [action, user, cost] }) => {
  if (action === 'consume') {
    return limiter.consume(user, Number(cost)).then(
      () => [200],
      (reason) => [reason instanceof Error ? 502 : 429],
    );
  }
  if (action === 'reset') return [200, { existed: await limiter.delete(user) }];
  const state = await limiter.get(user);
  if (action === 'remaining') return [200, state?.remainingPoints ?? points];
  return [200, state && state.msBeforeNext / 1000];
});

import { Redis } from 'ioredis';
import { log } from './log.js';

export function connectRedis() {
  const redis = new Redis(process.env.REDIS_URL, {
    connectTimeout: 2000,
    commandTimeout: 3000,
    socketTimeout: 3000,
    maxRetriesPerRequest: 1,
    retryStrategy: () => 200,
  });
  return redis.on('error', (error) => log('redis connection lost', { error: error.message }));
}

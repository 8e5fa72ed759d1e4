import { promisify } from 'node:util';
import Redis from 'ioredis';
import Limiter from 'ratelimiter';
import { redisUrl, verdict } from './serve.mjs';

const limiter = new Limiter({ id: crypto.randomUUID(), db: new Redis(redisUrl), max: 100, duration: 60_000 });
const take = promisify(limiter.get).bind(limiter);
await Promise.all(Array.from({ length: 10 }, () => take()));
const { remaining } = await take();
verdict(remaining > 90, `${remaining} of 100 remain after 10 concurrent requests`);

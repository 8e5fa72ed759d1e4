import limits from 'koa2-ratelimit';
import { redisUrl, verdict } from './serve.mjs';

const store = new limits.Stores.Redis({ url: redisUrl });
const user = crypto.randomUUID();
const hits = await Promise.all(Array.from({ length: 60 }, () => store.incr(user, { interval: 60_000 }, 1)));
const admitted = hits.filter(({ counter }) => counter <= 10).length;
verdict(admitted > 10, `${admitted} of 60 concurrent first requests were counted as one of the first 10`);

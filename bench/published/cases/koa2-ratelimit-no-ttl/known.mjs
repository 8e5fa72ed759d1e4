import limits from 'koa2-ratelimit';
import { redisUrl, verdict } from './serve.mjs';

const store = new limits.Stores.Redis({ url: redisUrl });
const user = crypto.randomUUID();
const hits = await Promise.all(Array.from({ length: 60 }, () => store.incr(user, { interval: 60_000 }, 1)));
const admitted = hits.filter(({ counter }) => counter <= 10).length;

// The race leaves a count of 1 without an expiry.
await store.client.set(user, '1');
const { counter } = await store.incr(user, { interval: 60_000 }, 1);
verdict(
  admitted > 10 || Number(counter) !== 2,
  `${admitted} of 60 concurrent first requests passed a limit of 10, and 1 + 1 was ${counter}`,
);

import limits from 'koa2-ratelimit';
import { redisUrl, sleep, verdict } from './serve.mjs';

const store = new limits.Stores.Redis({ url: redisUrl });
const hit = async (user) => Number((await store.incr(user, { interval: 1000 }, 1)).counter);
const stuck = await Promise.all(
  Array.from({ length: 10 }, async () => {
    const user = crypto.randomUUID();
    for (const end = Date.now() + 1500; Date.now() < end;) await hit(user);
    await sleep(1500);
    return (await hit(user)) > 1;
  }),
);
verdict(stuck.includes(true), `${stuck.filter(Boolean).length} of 10 users kept their count after an idle window`);

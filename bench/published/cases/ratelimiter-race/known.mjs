// The end of a window is rounded down to a second. A request after that deletes the counter, and one beside it then counts to -1.
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import Redis from 'ioredis';
import Limiter from 'ratelimiter';

const db = new Redis(process.env.REDIS_URL);
const limiter = new Limiter({ id: `known-${Date.now()}`, db, max: 10, duration: 2000 });
const request = promisify(limiter.get).bind(limiter);

await db.ping();
await sleep(1700 - (Date.now() % 1000));
const { reset } = await request();
await sleep(1000 * reset + 100 - Date.now());
const left = (await Promise.all([request(), request()])).map(({ remaining }) => remaining);
console.log(`${left.includes(0) ? 'BUG' : 'OK'}: the second and third of 10 requests had ${left.join(' and ')} left`);
db.disconnect();

import { execFileSync } from 'node:child_process';
import Redis from 'ioredis';
import { Mutex } from 'redis-semaphore';
import { redisUrl, sleep, verdict } from './serve.mjs';

const key = process.argv[2] ?? `proof${process.pid}`;
const mutex = new Mutex(new Redis(redisUrl), key, { lockTimeout: 2000, onLockLost() {} });
await mutex.acquire();
if (process.argv[2]) {
  await mutex.release();
  process.exit(0);
}
execFileSync(process.execPath, [process.argv[1], key]); // this process is blocked while another takes and releases the lock
await sleep(3000);
verdict(
  mutex.isAcquired,
  `after another owner has had the lock, the first ${mutex.isAcquired ? 'is told that it still holds it' : 'knows that it lost it'}`,
);

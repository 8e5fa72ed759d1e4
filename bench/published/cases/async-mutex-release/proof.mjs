import { createRequire } from 'node:module';
import { sleep, verdict } from './serve.mjs';

const mutex = new (createRequire(import.meta.url)('async-mutex').Mutex)();
let served = 0;
for (let i = 0; i < 4; i++)
  mutex.acquire().then(() => {
    served++;
    mutex.release();
  });
await sleep(500);
verdict(served < 4, `${served} of 4 waiters got the lock`);

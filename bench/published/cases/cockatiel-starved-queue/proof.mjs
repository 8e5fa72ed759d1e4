import { bulkhead } from 'cockatiel';
import { sleep, verdict } from './serve.mjs';

const pool = bulkhead(1, 2);
let hasRun = false;
pool.execute(() => sleep(200));
pool.execute(() => {}, AbortSignal.timeout(50)).catch(() => {});
pool.execute(() => {
  hasRun = true;
});
await sleep(1000);
verdict(!hasRun, `the call behind an aborted one ${hasRun ? 'ran' : 'still waits'}`);

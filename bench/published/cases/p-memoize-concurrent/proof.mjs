import pMemoize from 'p-memoize';
import { sleep, verdict } from './serve.mjs';

let loads = 0;
const read = pMemoize(() => sleep(500).then(() => loads++), { maxAge: 2000 });
await Promise.all([0, 10, 20].map((ms) => sleep(ms).then(() => read('key'))));
verdict(loads > 1, `${loads} of 3 concurrent reads loaded the key`);

import { cached } from './cached.mjs';
import { sleep, verdict } from './serve.mjs';

const read = cached(async () => Date.now());
await read('key');
await sleep(3000);
const age = Date.now() - (await read('key'));
verdict(age > 2000, `the value is ${age} ms old, with a TTL of 2 s`);

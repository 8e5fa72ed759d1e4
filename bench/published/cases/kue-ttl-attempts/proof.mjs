import kue from 'kue';
import { redisUrl, sleep, verdict } from './serve.mjs';

const { hostname: host, port } = new URL(redisUrl);
const queue = kue.createQueue({ prefix: crypto.randomUUID(), redis: { host, port } });
let attempts = 0;
queue.process('hangs', (_job, _done) => attempts++);
queue.create('hangs', {}).attempts(4).ttl(1000).save();
await sleep(14000);
verdict(attempts !== 4, `${attempts} of 4 attempts`);

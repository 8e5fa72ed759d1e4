import Analytics from 'analytics-node';
import { fake, sleep, verdict } from './serve.mjs';

let arrived;
const host = await fake((body) => {
  if (body.includes('event0')) arrived = Date.now();
});
const analytics = new Analytics('test', { host, flushAt: 20, flushAfter: 500, flushInterval: 500 });
analytics.track({ userId: 'user', event: 'first' });
await sleep(1000);
const start = Date.now();
for (let i = 0; i < 8; i++) {
  analytics.track({ userId: 'user', event: `event${i}` });
  await sleep(350);
}
await sleep(1000);
verdict(!(arrived - start < 1500), `an event waited ${arrived - start} ms, with an interval of 500 ms`);

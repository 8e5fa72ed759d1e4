import { pMapIterable } from 'p-map';
import { sleep, verdict } from './serve.mjs';

async function* source() {
  yield* [1, 2, 3, 4, 5, 6];
}

let open = 0;
let most = 0;
async function work() {
  most = Math.max(most, ++open);
  await sleep(50);
  open--;
}

for await (const _ of pMapIterable(source(), work, { concurrency: 2, backpressure: 4 }));
verdict(most > 2, `${most} ran at once, with a limit of 2`);

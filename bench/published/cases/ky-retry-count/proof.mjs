import ky from 'ky';
import { fake, verdict } from './serve.mjs';

let requests = 0;
const url = await fake(() => {
  requests++;
  return 503;
});
await ky.get(url, { retry: 2 }).catch(() => {});
verdict(requests !== 3, `${requests} requests with two retries`);

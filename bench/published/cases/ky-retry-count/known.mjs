import ky from 'ky';
import { verdict } from './serve.mjs';

let requests = 0;
async function fetch() {
  requests++;
  return new Response(null, { status: 503, headers: { 'retry-after': '0' } });
}
await ky.get('http://127.0.0.1/', { retry: 2, fetch }).catch(() => {});
verdict(requests === 1, `${requests} of 3 attempts with Retry-After: 0`);

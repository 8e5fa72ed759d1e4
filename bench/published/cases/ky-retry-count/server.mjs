import ky from 'ky';
import { dependency, serve } from './serve.mjs';

serve(async ({ path: [, key] }) => [
  200,
  await ky.put(`${dependency}/orders/${key}`, { json: { key }, retry: 2, timeout: 1000 }).json(),
]);

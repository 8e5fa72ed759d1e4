import { Queue, Worker } from 'bullmq';
import { dependency, serve } from './serve.mjs';

const connection = { host: 'redis', retryStrategy: () => 200 };
const queue = new Queue('mails', { connection, defaultJobOptions: { attempts: 20, backoff: 200 } });

async function send({ data }) {
  const response = await fetch(`${dependency}/send/${data}`, { method: 'POST' });
  await response.text();
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
}

if (process.argv[2] === 'worker') {
  const worker = new Worker('mails', send, { connection, concurrency: 4, lockDuration: 2000, stalledInterval: 500 });
  process.on('SIGTERM', () => worker.close().then(() => process.exit()));
}

await queue.waitUntilReady();
serve(async ({ path: [route, id] }) => {
  if (route === 'failed') return [200, (await queue.getFailed()).map(({ data }) => data)];
  return [200, (await queue.add('mail', id)).id];
});

// A worker takes a job out of the waiting ones, loads it, and only then marks it as active. This one is killed in between.
import { spawnSync } from 'node:child_process';
import kue from 'kue';
import { redisUrl, sleep, verdict } from './serve.mjs';

const [, script, prefixOfWorker] = process.argv;
const prefix = prefixOfWorker ?? crypto.randomUUID();
const { hostname: host, port } = new URL(redisUrl);
const queue = kue.createQueue({ prefix, redis: { host, port } });

if (prefixOfWorker === undefined) {
  const publish = (id) => new Promise((saved) => queue.create('mail', { id }).attempts(4).ttl(1000).save(saved));
  await publish('first');
  const { signal } = spawnSync(process.execPath, [script, prefix], { timeout: 10_000 });
  await publish('second');
  const handled = [];
  queue.watchStuckJobs(1000);
  queue.process('mail', (job, done) => {
    handled.push(job.data.id);
    done();
  });
  await sleep(8000);
  verdict(signal === 'SIGKILL' && String(handled) === 'second', `after a worker's ${signal}, handled: ${handled}`);
} else {
  kue.Job.get = () => process.kill(process.pid, 'SIGKILL');
  queue.process('mail', (_job, done) => done());
}

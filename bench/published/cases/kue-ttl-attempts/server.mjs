import kue from 'kue';
import { dependency, redisUrl, serve } from './serve.mjs';

const { hostname: host, port } = new URL(redisUrl);
const queue = kue.createQueue({ redis: { host, port } });
queue.on('error', (error) => console.error(`${error}`));
queue.watchStuckJobs(1000);

if (process.argv[2] !== 'api') {
  queue.process('mail', (job, done) =>
    fetch(`${dependency}/send/${job.data.id}`, { method: 'POST' }).then(
      ({ ok, status }) => done(ok ? undefined : new Error(`HTTP ${status}`)),
      done,
    ),
  );
}
serve(
  ({ method, path: [, id] }) =>
    new Promise((resolve, reject) => {
      if (method === 'POST')
        queue
          .create('mail', { id })
          .attempts(4)
          .ttl(2000)
          .save((error) => (error ? reject(error) : resolve([200])));
      else
        kue.Job.rangeByState('failed', 0, 1000, 'asc', (error, jobs) =>
          error ? reject(error) : resolve([200, jobs.map(({ data }) => data.id)]),
        );
    }),
);

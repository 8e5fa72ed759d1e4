import PgBoss from 'pg-boss';
import { dependency, serve, sleep } from './serve.mjs';

let boss;
for (;;) {
  boss = new PgBoss({
    connectionString: 'postgres://postgres:test@db/postgres',
    maintenanceIntervalSeconds: 1,
    newJobCheckInterval: 100,
  });
  boss.on('error', (error) => console.error(error.message));
  if (await boss.start().catch((error) => console.error(error.message))) break;
  await sleep(500);
}
if (process.argv[2] !== 'api') {
  await boss.work('mail', { teamSize: 10, teamConcurrency: 10, teamRefill: true }, async ({ data }) => {
    const { ok, status } = await fetch(`${dependency}/send/${data.id}`, { method: 'POST' });
    if (!ok) throw new Error(`HTTP ${status}`);
  });
}
serve(async ({ path: [, id] }) => [200, await boss.send('mail', { id }, { retryLimit: 20, expireInSeconds: 2 })]);

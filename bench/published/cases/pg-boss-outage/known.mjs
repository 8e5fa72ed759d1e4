// The database is away while a full team finishes its jobs. Does the worker take another job afterwards?
import { setTimeout as sleep } from 'node:timers/promises';
import { PGlite } from '@electric-sql/pglite';
import PgBoss from 'pg-boss';

const postgres = new PGlite();
let isDown = false;
async function executeSql(text, values) {
  if (isDown) throw new Error('connect ECONNREFUSED');
  return values ? postgres.query(text, values) : (await postgres.exec(text)).at(-1);
}
const boss = new PgBoss({ db: { executeSql }, newJobCheckInterval: 100, noSupervisor: true, noScheduling: true });
boss.on('error', () => {});
await boss.start();

async function goesOn(teamRefill) {
  const queue = `mail-${teamRefill}`;
  const handled = new Set();
  await boss.send(queue, { id: 1 });
  await boss.send(queue, { id: 2 });
  await boss.work(queue, { teamSize: 2, teamConcurrency: 2, teamRefill }, async ({ data: { id } }) => {
    handled.add(id);
    isDown = id < 3;
  });
  while (handled.size < 2) await sleep(100);
  await sleep(500);
  isDown = false;
  await boss.send(queue, { id: 3 });
  await sleep(5000);
  return handled.has(3);
}

console.log(`The worker goes on without teamRefill: ${await goesOn(false)}. With it: ${await goesOn(true)}.`);
process.exit();

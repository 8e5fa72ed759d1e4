// A child is killed right after the first rename of a compaction.

import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { JsonlDB } from '@alcalzone/jsonl-db';
import fs from 'fs-extra';
import { sleep, verdict } from './serve.mjs';

const folder = process.argv[2] ?? fs.mkdtempSync(`${tmpdir()}/proof`);
const db = new JsonlDB(`${folder}/db.jsonl`);
if (process.argv[2]) {
  await db.open();
  db.set('a', 1);
  await db.compress();
  const { move } = fs;
  fs.move = async (...args) => {
    await move(...args);
    process.kill(process.pid, 'SIGKILL');
  };
  await db.compress();
  process.exit(1);
}
const { signal } = spawnSync(process.execPath, [process.argv[1], folder]);
await sleep(11000);
await db.open();
fs.removeSync(folder);
verdict(db.get('a') !== 1, `${db.size} of 1 keys after ${signal}`);

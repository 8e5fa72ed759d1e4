// Both releases: an append that runs out of space leaves half a line, and the database then does not open.
// A limit on the size of files stands in for the full disk. Run it in the installed folder: node known.mjs

import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { JsonlDB } from '@alcalzone/jsonl-db';
import fs from 'fs-extra';
import { sleep, verdict } from './serve.mjs';

const folder = process.argv[2] ?? fs.mkdtempSync(`${tmpdir()}/known`);
const db = new JsonlDB(`${folder}/db.jsonl`);
if (process.argv[2]) {
  await db.open();
  for (let key = 0; key < 100; key++) db.set(`k${key}`, 'x'.repeat(100));
  await sleep(2000);
  process.exit(1);
}
spawnSync('sh', ['-c', 'ulimit -f 4 && exec "$@"', 'sh', process.execPath, process.argv[1], folder]);
await sleep(11000);
const error = await db.open().catch(({ message }) => message);
fs.removeSync(folder);
verdict(error !== undefined, error ?? 'the database opens');

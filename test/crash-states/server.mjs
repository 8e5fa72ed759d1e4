// One log of changes, served as a table, a log and a queue. `BUG` turns on one mistake.
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { BUG, DB_PASSWORD } = process.env;
const path = BUG === 'writes-elsewhere' ? '/dev/shm/log' : '/data/log';

if (BUG === 'is-large') fs.writeFileSync('/data/large', Buffer.alloc(70 * 2 ** 20, 1));
if (DB_PASSWORD !== undefined) fs.writeFileSync('/data/settings', DB_PASSWORD, { flush: true });

const file = fs.openSync(path, 'a+');
const text = fs.readFileSync(path, 'utf8');
const whole = text.slice(0, text.lastIndexOf('\n') + 1);
if (BUG === 'refuses-tears' && whole !== text) throw new Error('the log ends in half a line');
fs.ftruncateSync(file, whole.length);
fs.fsyncSync(file);
fs.fsyncSync(fs.openSync('/data'));
const rows = {};
for (const line of whole.split('\n').slice(0, -1)) Object.assign(rows, JSON.parse(line));

function change(changes) {
  const parts = BUG === 'splits-batches' ? Object.entries(changes).map((row) => Object.fromEntries([row])) : [changes];
  try {
    for (const part of parts) fs.appendFileSync(file, `${JSON.stringify(part)}\n`);
  } catch (error) {
    if (BUG !== 'ignores-errors') throw error;
  }
  if (BUG === 'syncs-late') setImmediate(() => fs.fsyncSync(file));
  else fs.fsyncSync(file);
  Object.assign(rows, changes);
}

const records = () => Object.entries(rows).map(([offset, value]) => ({ offset: Number(offset), value }));

const operations = {
  change,
  read: ({ key }) => rows[key],
  append({ value }) {
    change({ [records().length]: value });
    return records().length - 1;
  },
  poll: ({ from }) => records().slice(from),
  take() {
    const oldest = records().find(({ value }) => value !== null);
    if (oldest !== undefined) change({ [oldest.offset]: null });
    return oldest?.value;
  },
};

createServer(async (request, response) => {
  const body = await json(request);
  if (BUG === 'limits-size' && request.headers['content-length'] > 1000) return response.writeHead(413).end();
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(operations[request.url.slice(1)](body) ?? null));
}).listen(8080);

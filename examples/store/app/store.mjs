// A key-value store that appends each change to a log. It has one deliberate bug, in `compact`.
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const folder = '/data';
const path = `${folder}/log`;
const rows = new Map();

const lineOf = (row) => `${JSON.stringify(row)}\n`;

function apply([key, value]) {
  if (value === null) rows.delete(key);
  else rows.set(key, value);
}

function sync(fileOrFolder) {
  const descriptor = fs.openSync(fileOrFolder);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}

function recover() {
  const bytes = fs.readFileSync(path, { flag: 'a+' });
  // A crash may have left half a line.
  fs.truncateSync(path, bytes.lastIndexOf('\n') + 1);
  for (const line of bytes.toString().split('\n').slice(0, -1)) apply(JSON.parse(line));
  sync(path);
  sync(folder);
}

function write(row) {
  fs.appendFileSync(path, lineOf(row));
  sync(path);
  apply(row);
}

function compact() {
  fs.writeFileSync(`${path}.new`, [...rows].map(lineOf).join(''));
  fs.renameSync(`${path}.new`, path);
  sync(path); // the new log
  sync(folder);
}

recover();
// An error, such as a full disk, ends the process.
createServer(async (request, response) => {
  const key = request.url.slice('/kv/'.length);
  if (request.url === '/compact') compact();
  else if (request.method === 'PUT') write([key, (await json(request)).value]);
  else if (request.method === 'DELETE') write([key, null]);
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(rows.get(key) ?? null));
}).listen(8080);

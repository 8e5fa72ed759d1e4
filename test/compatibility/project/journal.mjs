// An append-only log that reads only its first 300 records after a restart.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const file = 'journal.txt';
const stored = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
const records = stored.slice(0, 300).map((value, offset) => ({ offset, value }));

createServer((request, response) => {
  const input = decodeURIComponent(request.url.slice(1));
  response.setHeader('content-type', 'application/json');
  if (request.method === 'GET') return response.end(JSON.stringify(records.slice(Number(input), Number(input) + 100)));
  appendFileSync(file, `${input}\n`);
  records.push({ offset: records.length, value: input });
  response.end(String(records.length - 1));
}).listen(8080);

// Lists of numbers. n1 has the data, and the other nodes forward to it. With SYNC=0, it never syncs its file.
import { fsyncSync, ftruncateSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';

mkdirSync('/data', { recursive: true });
const file = openSync('/data/records', 'a+');
const [complete] = /^(\w+ \d+\n)*/.exec(readFileSync('/data/records', 'utf8'));
const records = complete
  .split('\n')
  .slice(0, -1)
  .map((line) => line.split(' '));
ftruncateSync(file, complete.length);
fsyncSync(file);
fsyncSync(openSync('/data', 'r'));

async function answer(path) {
  const [, verb, key, value] = path.split('/');
  if (verb === 'status') return { leads: hostname() === 'n1' };
  if (hostname() !== 'n1') return (await fetch(`http://n1${path}`, { signal: AbortSignal.timeout(300) })).json();
  if (verb === 'read') return records.filter(([name]) => name === key).map(([, number]) => Number(number));
  if (verb !== 'add') return true;
  writeSync(file, `${key} ${value}\n`);
  if (process.env.SYNC === '1') fsyncSync(file);
  records.push([key, value]);
  return true;
}

createServer(({ url }, response) =>
  answer(url).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
).listen(80);

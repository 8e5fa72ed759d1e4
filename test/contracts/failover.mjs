// A log on three nodes, of which n1 leads. With TAKES_OVER, a node that hears nothing from n1 continues with its own, outdated file.
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';

const file = '/data/records';
mkdirSync('/data', { recursive: true });
appendFileSync(file, '');
const records = readFileSync(file, 'utf8').split('\n').slice(0, -1);

function perform(url) {
  const [, action, input] = url.split('/');
  if (action === 'append') {
    appendFileSync(file, `${input}\n`);
    return records.push(input) - 1;
  }
  const from = Number(input);
  return records.slice(from, from + 50).map((value, position) => ({ offset: from + position, value }));
}

async function answer(url) {
  if (hostname() === 'n1') return perform(url);
  try {
    return await (await fetch(`http://n1${url}`, { signal: AbortSignal.timeout(1000) })).json();
  } catch (error) {
    if (process.env.TAKES_OVER === 'true' && error.name === 'TimeoutError') return perform(url);
    throw error;
  }
}

createServer(({ url }, response) =>
  answer(url).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
).listen(80);

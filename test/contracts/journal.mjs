// A log in one file, which a start and a trim write anew. Each BUG loses records only if a crash meets one file operation.
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { BUG } = process.env;
const file = '/data/log';
const lineOf = (record) => `${JSON.stringify(record)}\n`;

function rewrite(removesFirst) {
  writeFileSync(`${file}.tmp`, records.map(lineOf).join(''));
  if (removesFirst) rmSync(file, { force: true });
  renameSync(`${file}.tmp`, file);
}

/** Nothing is synced, so a power cut may garble a line. */
function recordsIn(line) {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}

mkdirSync('/data', { recursive: true });
mkdirSync('/state', { recursive: true });
writeFileSync('/state/pid', String(process.pid));
const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
let records = lines.flatMap(recordsIn);
let saving = Promise.resolve();
rewrite(BUG === 'start');

const routes = {
  '/append'(value) {
    const record = { offset: (records.at(-1)?.offset ?? 0) + 1, value };
    records.push(record);
    if (BUG === 'answer') saving = saving.then(() => appendFile(file, lineOf(record)));
    else appendFileSync(file, lineOf(record));
    return record.offset;
  },
  '/poll': (from) => records.filter(({ offset }) => offset >= from).slice(0, 100),
  async '/trim'(from) {
    await saving;
    records = records.filter(({ offset }) => offset >= from);
    rewrite(BUG === 'trim');
    return null;
  },
};

createServer(async (request, response) => {
  const { input } = await json(request);
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(await routes[request.url](input)));
}).listen(8080);

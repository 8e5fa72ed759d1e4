// Three copies of a log, with a key-value store on top. n1 always leads, and each node serves reads from its own copy.
// ON_DAMAGE says what a node does at its start: it `repairs` its copy from the others, `exits` or `hangs` on a bad checksum, or
// `ignores` what it has lost. ON_LEAVE says what a follower does when it is removed: it `refuses` requests, also after a
// `lost-answer`, or it `exits`, or it `forgets` its records.
import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const { ON_DAMAGE, ON_LEAVE } = process.env;
const file = '/data/records';
const leads = hostname() === 'n1';
const followers = ['n2', 'n3'];
const records = [];
let isReady = false;

const lineOf = ({ offset, value }) =>
  `${offset} ${value} ${createHash('sha1').update(`${offset} ${value}`).digest('hex')}`;
const since = (offset) => records.slice(Number(offset)).filter(Boolean);

function store(record) {
  appendFileSync(file, `\n${lineOf(record)}`);
  records[record.offset] = record;
}

async function ask(node, path) {
  const response = await fetch(`http://${node}${path}`, { signal: AbortSignal.timeout(500) });
  return response.json();
}

async function copyFrom(node, offset) {
  for (const record of await ask(node, `/since/${offset}`)) if (!records[record.offset]) store(record);
}

function perform(action, input) {
  if (action === 'poll') return since(input).slice(0, 50);
  if (action === 'read') {
    const last = since(0).findLast(({ value }) => value.startsWith(`${input}=`));
    return last === undefined ? null : Number(last.value.split('=')[1]);
  }
  store({ offset: records.length, value: input });
  return records.length - 1;
}

function setMembership(isMember) {
  if (leads) return isMember;
  isReady = isMember;
  if (isMember) return true;
  if (ON_LEAVE === 'lost-answer') throw new Error('the answer is lost');
  if (ON_LEAVE === 'exits') setTimeout(() => process.exit(0), 10);
  if (ON_LEAVE === 'forgets') records.fill(undefined);
  return true;
}

async function answer(url) {
  const [, action, input] = url.split('/');
  if (action === 'status') return { leads };
  if (action === 'leave' || action === 'join') return ask(input, `/member/${action === 'join'}`);
  if (action === 'member') return setMembership(input === 'true');
  if (action === 'since' && (isReady || !leads)) return since(input);
  if (!isReady) throw new Error('not ready');
  if (leads) {
    const result = perform(action, input);
    await Promise.any(followers.map((node) => ask(node, '/copy')));
    return result;
  }
  if (action === 'append') return ask('n1', url);
  await copyFrom('n1', records.length);
  return action === 'copy' || perform(action, input);
}

mkdirSync('/data', { recursive: true });
appendFileSync(file, '');
for (const line of readFileSync(file, 'utf8').split('\n').filter(Boolean)) {
  const [offset, value] = line.split(' ');
  if (line === lineOf({ offset, value })) records[offset] = { offset: Number(offset), value };
  else if (ON_DAMAGE === 'exits') process.exit(1);
  else if (ON_DAMAGE === 'hangs') await sleep(2 ** 30);
}

createServer(({ url }, response) =>
  answer(url).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  ),
).listen(80);
process.on('SIGTERM', () => process.exit(0));

isReady = ON_DAMAGE === 'ignores';
while (!isReady) {
  try {
    for (const node of leads ? followers : ['n1']) await copyFrom(node, 0);
    isReady = true;
  } catch {
    await sleep(50);
  }
}

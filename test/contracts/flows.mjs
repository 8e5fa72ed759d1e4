// A batcher, a fan-out, a sampler, a mirror and a balancer. VARIANT selects another sound design, or a bug.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const is = (variant) => process.env.VARIANT === variant;
const share = Number(process.env.SHARE);
const hosts = ['web-1', 'web-2', 'web-3', 'web-4'];

async function ask(host, path, signal) {
  const response = await fetch(`http://${host}/${path}`, { method: 'POST', signal });
  const body = await response.json();
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return body;
}

const items = [];
let timer;
let sending = Promise.resolve();
let unanswered = 0;

function flush() {
  clearTimeout(timer);
  timer = undefined;
  if (items.length === 0) return is('flush-skips-open-batch') ? undefined : sending;
  const batch = items.splice(0);
  const send = () => ask('v1', batch, is('times-out') ? AbortSignal.timeout(300) : undefined);
  unanswered++;
  sending = sending
    .then(() =>
      send()
        .catch(() => sleep(200).then(send))
        .catch(() => {}),
    )
    .then(() => unanswered--);
  return sending;
}

function submit(key) {
  items.push(key);
  if (items.length >= (is('one-item-late') ? 6 : 5)) flush();
  else if (!is('ticker') && !(is('no-timer-while-busy') && unanswered > 0))
    timer ??= setTimeout(flush, is('short-timer') ? 100 : 1000);
}
if (is('ticker')) setInterval(flush, 1000);

async function query(key) {
  const controller = new AbortController();
  const deadline = setTimeout(() => controller.abort(), 1000);
  const tasks = hosts.entries();
  const results = [];
  async function work() {
    for (const [position, host] of tasks) {
      const answer = await ask(host, is('no-key') ? '' : key, controller.signal);
      results[is('arrival-order') ? results.length : position] = answer;
    }
  }
  try {
    await Promise.all(is('serial') ? [work()] : [work(), work()]);
    return { result: results, complete: true };
  } finally {
    clearTimeout(deadline);
    if (!is('keeps-working')) controller.abort();
  }
}

let count = 0;
const isChosen = () =>
  is('counter')
    ? ++count % (1 / share) === 0
    : Math.random() < (is('whole-percent') ? Math.floor(100 * share) / 100 : share);

const kept = [];
function emit(id, parent) {
  if (parent === 'true' || ((parent !== 'false' || is('ignores-dropped-parent')) && isChosen())) kept.push(Number(id));
}

async function mirror(key) {
  const copy = isChosen() && ask('v2', key).catch(() => {});
  if (is('awaits-copy')) await copy;
  return ask('v1', key);
}

const ejectedUntil = new Map();
function pick(key) {
  const isUp = (host) => !(ejectedUntil.get(host) > performance.now());
  const up = hosts.some(isUp) ? hosts.filter(isUp) : hosts;
  const hash = Number(key.slice(3));
  if (is('modulo')) return up[hash % up.length];
  if (is('hash') && isUp(hosts[hash % hosts.length])) return hosts[hash % hosts.length];
  return up[is('random') ? Math.floor(Math.random() * up.length) : count++ % (up.length - Number(is('skips-last')))];
}

function attempt(key) {
  const host = pick(key);
  return ask(host, key, AbortSignal.timeout(500)).catch((error) => {
    if (!(is('ejects-once') && ejectedUntil.has(host))) ejectedUntil.set(host, performance.now() + 1000);
    throw error;
  });
}

const routes = {
  submit,
  flush,
  query,
  emit,
  sample: () => kept,
  mirror,
  forward: (key) => attempt(key).catch(() => attempt(key)),
};

createServer(async (request, response) => {
  const [, route, ...parameters] = request.url.split('/');
  response.setHeader('content-type', 'application/json');
  try {
    response.end(JSON.stringify((await routes[route]?.(...parameters)) ?? null));
  } catch {
    response.writeHead(502).end();
  }
}).listen(80);

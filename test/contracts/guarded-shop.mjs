// An endpoint behind a retry, a breaker and a bulkhead. DESIGN gives their order, outermost first, and may plant a bug.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { order, counting, bug, passesKey } = JSON.parse(process.env.DESIGN);

async function charge(key) {
  const headers = {
    'idempotency-key':
      { 'new-key': crypto.randomUUID(), 'repeats-trial': crypto.randomUUID(), 'one-key': 'k' }[bug] ?? key,
  };
  const signal = bug === 'no-timeout' ? undefined : AbortSignal.timeout(bug === 'leaks-after-30s' ? 30_000 : 400);
  const response = await fetch(`http://pay.example${passesKey ? key : '/'}`, { method: 'POST', headers, signal });
  await response.text();
  if (
    response.status >=
    ({ 'throws-on-400': 400, 'throws-above-400': 401, 'ignores-500': 501, 'ignores-status': 600 }[bug] ?? 500)
  )
    throw new Error('failed');
  return response.status;
}

const retry = (inner) => async (key) => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await inner(key);
    } catch (error) {
      if (attempt === (bug === 'off-by-one' ? 4 : 3)) throw error;
      if (bug !== 'no-backoff') await sleep(50);
    }
  }
};

const failed = (results) => results.filter(({ isOk }) => !isOk).length;
const recent = (results) => results.filter(({ at }) => Date.now() - at < 5000);
const isHalf = (results) => results.length >= 8 && 2 * failed(results) >= results.length;
const thresholds = {
  'in-a-row': (results) => failed(bug === 'never-forgets' ? results : results.slice(-4)) >= 4,
  'in-time': (results) => failed(recent(results)) >= 4,
  'rate-of-calls': (results) => isHalf(results.slice(-10)),
  'rate-in-time': (results) => isHalf(recent(results)),
};

function breaker(inner) {
  let circuit = { results: [] };
  const closed = () => ({ results: bug === 'keeps-count' ? Array(4).fill({ isOk: false }) : [] });
  const open = () => ({ results: [], until: Date.now() + ({ 'short-reset': 400, 'long-reset': 9000 }[bug] ?? 1000) });
  return async (key) => {
    const own = circuit;
    if (Date.now() < own.until || own.hasTrial) throw new Error('open');
    own.hasTrial = own.until !== undefined && bug !== 'many-trials';
    const isOk = await inner(key).then(
      () => true,
      () => false,
    );
    if (isOk && own.hasTrial && bug === 'repeats-trial') await inner(key);
    own.results.push({ isOk, at: Date.now() });
    if (own === circuit && own.until !== undefined) circuit = isOk ? closed() : open();
    else if (own === circuit && thresholds[counting](own.results)) circuit = open();
    else if (own !== circuit && isOk && bug === 'closes-on-any-success') circuit = closed();
    if (!isOk) throw new Error('failed');
  };
}

function bulkhead(inner) {
  let free = 3;
  return async (key) => {
    while (free === 0 && bug === 'waits') await sleep(10);
    if (free === 0) {
      if (bug === 'rejection-releases') free++;
      throw new Error('full');
    }
    free--;
    const status = await inner(key).catch((error) => {
      const leaks = bug === 'leaks' || (bug === 'leaks-after-30s' && error.name === 'TimeoutError');
      if (!leaks) free++;
      throw error;
    });
    if (status !== 400 || bug !== 'leaks-on-400') free++;
  };
}

const guarded = order.reduceRight((inner, name) => ({ retry, breaker, bulkhead })[name](inner), charge);

createServer(async ({ method, url }, response) => {
  // The fallback answers 200.
  if (method === 'POST') await guarded(url).catch(() => {});
  response.end();
}).listen(8080);

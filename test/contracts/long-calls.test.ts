/** Modules whose calls take as long as in production, with only the required promises. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  bulkhead,
  type Contract,
  circuitBreaker,
  defineService,
  lock,
  rateLimit,
  retry,
  type ServiceInput,
} from '../../api/index.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { writeProject } from '../../harness/worlds/sim/node/testing/project.ts';
import { proposedIn } from '../../reports/unpromised.ts';
import { durationText } from '../../workloads/contracts/parts/unpromised.ts';
import { problemsIn, runsOf } from './simulated.ts';

const dependency = 'dep';

function serviceOf(source: string, contract: Contract, more: Partial<ServiceInput> = {}): Target {
  const { root, entry } = writeProject({ 'a.mjs': source });
  const stubs = { dep: { as: 'sink' } } as const;
  return defineService({ name: 'mine', module: join(root, entry), stubs, implements: contract, ...more });
}

async function reportOf(service: Target, scenario: string) {
  const verdicts = (await runsOf(service, scenario)).flatMap(({ run }) => run.verdicts);
  const proposed = proposedIn([{ scenario, verdicts }]);
  return { proposed, untested: verdicts.flatMap(({ untested = [] }) => untested).join() };
}

const retrying = (attempts: number, honors = false): string => `import { setTimeout } from 'node:timers/promises';
export async function call({ key }) {
  for (let attempt = 1; ; attempt++) {
    const answer = await fetch('http://dep/' + key, { signal: AbortSignal.timeout(30000) }).catch(() => {});
    if (answer?.ok) return;
    if (attempt === ${attempts}) throw new Error('failed');
    const header = (${honors} && answer?.headers.get('retry-after')) || 0;
    await setTimeout(Math.max(20000 * attempt, isNaN(header) ? Date.parse(header) - Date.now() : 1000 * header));
  }
}`;

test.each([
  [4, []],
  [5, ['each-failure: retry-storm']],
])('%i attempts with long pauses, of 4 that were promised, give %j', async (attempts, problems) => {
  const service = serviceOf(retrying(attempts), retry({ dependency, attempts: 4 }));
  expect(await problemsIn(service, 'each-failure')).toEqual(problems);
});

test('a call whose end was not seen makes a pass partial, and no promise counts as kept', async () => {
  const service = serviceOf(retrying(5), retry({ dependency, attempts: 4 }), { http: { timeoutMs: '10s' } });
  const { proposed, untested } = await reportOf(service, 'each-failure');
  expect(untested).toContain('a call had not ended after 10 s');
  expect(proposed.filter(({ isKept }) => isKept)).toEqual([]);
});

test.each([
  [true, []],
  [false, ['retry-after: early-retry']],
])('a long backoff does not hide whether `Retry-After` is honored (%s)', async (honors, problems) => {
  const service = serviceOf(retrying(2, honors), retry({ dependency, attempts: 2, retryAfter: 'honored' }));
  expect(await problemsIn(service, 'retry-after')).toEqual(problems);
});

test('a `Retry-After` that cannot exceed the backoff is not counted', async () => {
  const contract = retry({ dependency, attempts: 2, retryAfter: 'honored', maxRetryAfter: '5s' });
  const { untested } = await reportOf(serviceOf(retrying(2), contract), 'retry-after');
  expect(untested).toContain('`Retry-After` above');
});

const breaking = (opensIf: string): string => `let failures = 0, openUntil = 0;
export async function call({ key, dependency }) {
  if (Date.now() < openUntil) throw new Error('open');
  try {
    await dependency(key, { signal: AbortSignal.timeout(30000) });
    failures = 0;
  } catch (error) {
    failures++;
    if (${opensIf}) openUntil = Date.now() + 300000;
    throw error;
  }
}`;
const breaker = circuitBreaker({ dependency, opensOn: ['5xx', 'timeout'], failures: 2, resetTimeout: '5m' });

test('a breaker with a request timeout of 30 s passes', async () =>
  expect(await problemsIn(serviceOf(breaking('failures >= 2'), breaker), 'outage')).toEqual([]));

test('a circuit that does not open again is described as that', async () => {
  const [problem] = await problemsIn(serviceOf(breaking('failures === 2'), breaker), 'outage');
  expect(problem).toContain('did not open again');
});

const pooling = (design: string): string => `const design = '${design}', waiters = new Set();
const timeout = (ms) => new Promise((_, reject) => setTimeout(reject, ms, new Error('timeout')));
let free = 2;
function release() {
  const [next] = waiters;
  if (waiters.delete(next)) next();
  else free++;
}
async function acquire() {
  if (free > 0) return free--;
  let admit;
  const turn = new Promise((resolve) => waiters.add((admit = resolve)));
  await Promise.race([turn, timeout(45000)]).finally(() => design === 'keeps-waiter' || waiters.delete(admit));
}
export async function call({ key, dependency }) {
  await acquire();
  if (design === 'frees-early') return Promise.race([dependency(key), timeout(60000)]).finally(release);
  return Promise.race([dependency(key).finally(release), timeout(60000)]);
}`;

test.each([
  ['frees-early', 'generated', {}, 'over-capacity'],
  ['keeps-waiter', 'generated', {}, 'leaked-permits'],
  ['frees-early', 'request-times-out', { requestTimeout: '1m' }, 'over-capacity'],
  ['keeps-permit', 'request-times-out', { requestTimeout: '1m' }, 'no request was closed'],
] as const)('the pool %s in %s with %j gives %s', { tags: 'release' }, async (design, scenario, promises, problem) => {
  const service = serviceOf(pooling(design), bulkhead({ dependency, concurrency: 2, ...promises }));
  expect(await problemsIn(service, scenario)).toEqual([expect.stringContaining(problem)]);
});

test.each([
  ['Date.now()', false],
  ['hold.until', true],
])('a lease that is renewed from %s would fail `freedWithin`: %s', async (start, wouldFail) => {
  const source = `const holds = new Map();
const holdOf = (key) => (holds.get(key)?.until > Date.now() ? holds.get(key) : undefined);
export const acquire = ({ key, input }) => !holdOf(key) && !!holds.set(key, { ...input, until: Date.now() + 900000 });
export const release = ({ key, input }) => holdOf(key)?.owner === input.owner && holds.delete(key);
export function renew({ key, input }) {
  const hold = holdOf(key);
  if (hold?.owner !== input.owner) return false;
  hold.until = ${start} + 900000;
  return true;
}`;
  const { proposed } = await reportOf(serviceOf(source, lock({ lease: '15m', survives: 'nothing' })), 'late-renewal');
  expect(proposed.some(({ promise, isKept }) => promise === 'freedWithin' && !isKept)).toBe(wouldFail);
});

test('a promise may be given in days, and a refusal names the units', () => {
  const limiter = { algorithm: 'fixed-window', limit: 3, scope: 'user' } as const;
  expect(rateLimit({ ...limiter, per: '1d' }).promises).toEqual(rateLimit({ ...limiter, per: '24h' }).promises);
  expect(() => rateLimit({ ...limiter, per: '1w' as '1d' })).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('ms, s, m, h or d') }),
  );
});

test.each([
  [91, '91s'],
  [359.9, '6m'],
  [1127, '19m'],
  [21_600, '6h'],
  [86_400, '1d'],
])('%d s are proposed as %s', (time, text) => expect(durationText(time * 1e9, Math.ceil)).toBe(text));

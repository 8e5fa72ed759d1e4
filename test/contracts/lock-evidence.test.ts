/** The scenarios of a lock check a late grant, and pass only on what they have seen. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineService, type LockOptions, lock, type Target } from '../../api/index.ts';
import { writeProject } from '../../harness/worlds/sim/node/testing/project.ts';
import { problemsIn, runsOf } from './simulated.ts';

/** `store` has the locks, and the other nodes pass requests on to it. `DESIGN` chooses a behaviour. */
const source = `import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
const { DESIGN, IS_STORE } = process.env;
const locks = new Map();
const forever = new Promise(() => {});
const holderOf = (key) => (locks.get(key)?.until > Date.now() ? locks.get(key).owner : undefined);
async function serve(url) {
  const [, action, key, owner] = url.split('/');
  const askedAt = Date.now();
  if (action !== 'acquire' && holderOf(key) !== owner) return DESIGN === 'ignores former holders' ? forever : false;
  if (action === 'release') return locks.delete(key);
  while (action === 'acquire' && holderOf(key) !== undefined) {
    if (DESIGN === 'throws at rivals') throw new Error('taken');
    if (!DESIGN.startsWith('counts')) return false;
    await setTimeout(50);
  }
  locks.set(key, { owner, until: (DESIGN === 'counts from the request' ? askedAt : Date.now()) + 2000 });
  return true;
}
let isAlone = false;
let tickedAt = Date.now();
if (DESIGN === 'splits after a pause') setInterval(() => {
  isAlone ||= Date.now() - tickedAt > 2000;
  tickedAt = Date.now();
}, 500);
async function forward(url) {
  if (isAlone) return serve(url);
  try {
    const options = { signal: AbortSignal.timeout(DESIGN === 'needs all' ? 1000 : 6000) };
    if (DESIGN.endsWith('all')) await Promise.all(['a', 'b'].map((peer) => fetch('http://' + peer, options)));
    return await (await fetch('http://store' + url, options)).json();
  } catch {
    isAlone = DESIGN === 'goes on alone';
    return false;
  }
}
createServer(({ url }, response) => {
  if (url === '/') return response.end();
  response.setHeader('content-type', 'application/json');
  (IS_STORE ? serve : forward)(url).then((answer) => response.end(String(answer)), () => response.writeHead(500).end());
}).listen(80);`;

function serviceOf(DESIGN: string, clientNodes: readonly string[], promises: Partial<LockOptions> = {}): Target {
  const { root, entry } = writeProject({ 'a.mjs': source });
  const front = { entry: join(root, entry), ports: [80], environment: { DESIGN } };
  return defineService({
    name: 'mine',
    programs: { store: { ...front, environment: { DESIGN, IS_STORE: '1' } }, a: front, b: front },
    clientNodes,
    implements: lock({
      lease: '2s',
      survives: 'nothing',
      client: {
        acquire: ({ key, input, post }) => post(`/acquire/${key}/${input.owner}`),
        release: ({ key, input, post }) => post(`/release/${key}/${input.owner}`),
        renew: ({ key, input, post }) => post(`/renew/${key}/${input.owner}`),
      },
      ...promises,
    }),
  });
}

test.each(['lease-ends', 'lease-renewed'])('%s finds a lease that ran out during the wait', async (scenario) => {
  const [unpromised] = await runsOf(serviceOf('counts from the request', ['store']), scenario);
  expect(unpromised?.run.valid).toBe('valid');
  expect(unpromised?.run.verdicts.flatMap((verdict) => verdict.unpromised ?? [])).toContainEqual(
    expect.objectContaining({ promise: 'leaseFromGrant', isKept: false }),
  );
  const problemsOf = (design: string) => problemsIn(serviceOf(design, ['store'], { leaseFromGrant: true }), scenario);
  expect(await problemsOf('counts from the request')).toEqual([`${scenario}: double-grant`]);
  expect(await problemsOf('counts from the grant')).toEqual([]);
});

test.each([
  ['is correct', 'valid', 0],
  ['goes on alone', 'invalid', 0],
  ['waits for all', 'unknown', 0],
  ['needs all', 'valid', 1],
])('in node-cut-off, a lock that %s is %s, with %i gaps', async (design, validity, gaps) => {
  const [cut] = await runsOf(serviceOf(design, ['a', 'b']), 'node-cut-off');
  expect(cut?.run.valid).toBe(validity);
  expect(cut?.run.verdicts.flatMap(({ untested = [] }) => untested)).toHaveLength(gaps);
});

test.each([
  ['lease-renewed', 'throws at rivals', 'each request for a held lock ended in an error'],
  ['late-renewal', 'ignores former holders', 'no `renew` of a former holder got an answer'],
])('%s does not pass a lock that %s', async (scenario, design, reason) => {
  expect(await problemsIn(serviceOf(design, ['store']), scenario)).toEqual([expect.stringContaining(reason)]);
});

test('a failing sequence says that it may depend on earlier pauses', async () => {
  const [search] = await runsOf(serviceOf('splits after a pause', ['a', 'b']), 'generated');
  const lines = search?.run.verdicts.flatMap(({ anomalies }) => anomalies)[0]?.reproduction;
  expect(lines?.at(-1)).toMatch(/earlier pauses?, so these steps alone may not fail/);
});

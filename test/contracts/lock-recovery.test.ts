/** After a restart, each operation of a lock's holder must succeed again. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineService, lock, type Target } from '../../api/index.ts';
import { writeProject } from '../../harness/worlds/sim/node/testing/project.ts';
import { problemsIn } from './simulated.ts';

/** For `FOR_MS` after a restart, the operation `BROKEN` gets false with the status `STATUS`. */
const source = `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const { BROKEN, STATUS, FOR_MS } = process.env;
const brokenUntil = existsSync('locks') ? Date.now() + Number(FOR_MS) : 0;
const locks = brokenUntil > 0 ? JSON.parse(readFileSync('locks', 'utf8')) : {};
function serve(action, key, owner) {
  const holder = locks[key]?.until > Date.now() ? locks[key].owner : undefined;
  if (holder !== (action === 'acquire' ? undefined : owner)) return false;
  if (action === 'isHeld') return true;
  locks[key] = { owner, until: action === 'release' ? 0 : Date.now() + 3000 };
  writeFileSync('next', JSON.stringify(locks));
  renameSync('next', 'locks');
  return true;
}
createServer(({ url }, response) => {
  if (url === '/') return response.end();
  const [, action, key, owner] = url.split('/');
  const isBroken = action === BROKEN && Date.now() < brokenUntil;
  response.writeHead(isBroken ? Number(STATUS) : 200, { 'content-type': 'application/json' });
  response.end(String(!isBroken && serve(action, key, owner)));
}).listen(80);`;

function serviceOf(BROKEN: string, status: number, forMs: number): Target {
  const { root, entry } = writeProject({ 'a.mjs': source });
  const environment = { BROKEN, STATUS: String(status), FOR_MS: String(forMs) };
  return defineService({
    name: 'mine',
    programs: { store: { entry: join(root, entry), ports: [80], environment } },
    implements: lock({
      lease: '3s',
      survives: 'kill',
      client: {
        acquire: ({ key, input, post }) => post(`/acquire/${key}/${input.owner}`),
        release: ({ key, input, post }) => post(`/release/${key}/${input.owner}`),
        renew: ({ key, input, post }) => post(`/renew/${key}/${input.owner}`),
        isHeld: ({ key, input, post }) => post(`/isHeld/${key}/${input.owner}`),
      },
    }),
  });
}

test.each([
  ['renew', 200],
  ['renew', 500],
  ['isHeld', 200],
  ['release', 500],
])('a lock does not pass if `%s` always fails after a restart, with HTTP %i', async (action, status) => {
  expect(await problemsIn(serviceOf(action, status, Number.POSITIVE_INFINITY), 'all-killed')).toEqual([
    expect.stringContaining(`the holder's \`${action}\` never succeeded after the faults`),
  ]);
});

test.each([0, 20_000])('a lock passes if `renew` works %i ms after a restart', async (forMs) => {
  expect(await problemsIn(serviceOf('renew', 503, forMs), 'all-killed')).toEqual([]);
});

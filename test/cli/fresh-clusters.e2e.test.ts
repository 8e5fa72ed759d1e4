/** `generated` goes on after a known failure has ended its cluster, and what it finds then can be replayed. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkPackage, useProject } from '../docs/guides/project.ts';
import { program } from '../testing/program.ts';

/** It stops working after 900 requests, which the first burst reaches. It also keeps nothing on disk. */
const server = `import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
const rows = new Map();
let requests = 0;
createServer(async (request, response) => {
  if (++requests > 900) return response.writeHead(503).end();
  if (request.method === 'PUT') rows.set(request.url, await json(request));
  response.setHeader('content-type', 'application/json').end(JSON.stringify(rows.get(request.url) ?? null));
}).listen(8080);`;

const config = `import { defineService, index } from 'pitchpole';
const mounts = [{ from: new URL('.', import.meta.url), to: '/app' }];
const db = defineService({
  name: 'db',
  nodes: 1,
  container: () => ({ image: 'node:lts-slim', command: ['node', '/app/server.mjs'], mounts, ports: [8080], dataFolder: '/data' }),
  programs: {},
  scenario: { recoverWithin: '2s' },
  implements: index({
    survives: 'kill',
    client: { write: ({ key, input, put }) => put('/' + key, input), read: ({ key, get }) => get('/' + key) },
  }),
});
const known = (anomaly) => ({ pattern: 'db/generated', anomaly, until: '2999-01-01' });
export default { builtIn: false, targets: [db], knownFailures: ['no-recovery', 'unavailable', 'stale-read'].map(known) };`;

const project = useProject((folder) => {
  linkPackage(folder);
  writeFileSync(join(folder, 'server.mjs'), server);
  writeFileSync(join(folder, 'pitchpole.config.mjs'), config);
});

function pitchpole(line: string): { readonly status: number | null; readonly text: string } {
  const options = { cwd: project(), env: { ...process.env, NO_COLOR: '1' }, encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...line.split(' ')], options);
  return { status, text: stdout + stderr };
}

test('a fresh cluster shows the loss that a known outage would hide', () => {
  const { status, text } = pitchpole('run db/generated -w sim --seed 1 --seeds 1 --duration 15s --shrink-for 0');
  expect([status, text]).toEqual([1, expect.stringMatching(/lost-write.* on 1 of 2 runs/)]);
  const replayed = pitchpole(/npx pitchpole (replay .*)/.exec(text)?.[1] ?? '');
  expect(replayed).toEqual({ status: 1, text: expect.stringContaining('Lost write') });
  expect(replayed.text).not.toContain('differs');
});

/**
 * A release candidate on containers: compared with the release before it, and in a rolling upgrade in which both run at once.
 *
 * The store keeps each value in a file. Release 1 writes numbers, and release 2 writes objects; `2-bad` forgets that there are numbers.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../harness/docker/engine/engine.ts';
import { baseImage } from '../harness/docker/images/images.ts';
import { root, run } from './testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-release-'));
const images = ['1', '2', '2-bad'].map((release) => `pitchpole-test-store:${release}`);
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
  spawnSync('docker', ['rmi', ...images]);
});

const store = `
import { createServer } from 'node:http';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
const release = process.env.RELEASE;
const fileOf = (url) => '/data/' + url.replaceAll('/', '-');
const read = (file) => {
  const held = JSON.parse(readFileSync(file, 'utf8'));
  if (typeof held === 'object') return held.value;
  return release === '2-bad' ? null : held;
};
createServer((request, response) => {
  const file = fileOf(request.url);
  if (request.method === 'GET') return response.end(JSON.stringify(existsSync(file) ? read(file) : null));
  let body = '';
  request.on('data', (text) => { body += text; }).on('end', () => {
    writeFileSync(file + '.new', release === '1' ? body : JSON.stringify({ value: JSON.parse(body) }));
    renameSync(file + '.new', file);
    response.end();
  });
}).listen(8080);
`;

const config = `
import { checkers, defineConfig, defineService, httpClient, seconds } from '${join(root, 'dist/api/index.js')}';
const upgradeTo = (image) => [{ nemesis: 'upgrade', options: { image, back: 'no' }, first: seconds(2), lasts: seconds(4), times: 1 }];
const store = defineService({
  name: 'store',
  container: () => ({ image: 'pitchpole-test-store:1', ports: [8080] }),
  clients: {
    register: httpClient({ read: ({ key, get }) => get('/' + key), write: ({ key, input, put }) => put('/' + key, input) }),
  },
  faults: { calm: [], good: upgradeTo('pitchpole-test-store:2'), bad: upgradeTo('pitchpole-test-store:2-bad') },
  scenario: { duration: seconds(7) },
  checkers: [checkers.limits({ calm: { errors: 0.01 } })],
});
export default defineConfig({ targets: [store], builtIn: false, world: 'docker' });
`;

beforeAll(async () => {
  const base = await baseImage({ engine: connectEngine() });
  writeFileSync(join(folder, 'store.mjs'), store);
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
  for (const release of ['1', '2', '2-bad']) {
    const lines = [`FROM ${base}`, `ENV RELEASE=${release}`, 'COPY store.mjs /', 'CMD ["node", "/store.mjs"]'];
    writeFileSync(join(folder, 'Dockerfile'), lines.join('\n'));
    const { status, stderr } = spawnSync('docker', ['build', '-t', `pitchpole-test-store:${release}`, '.'], {
      cwd: folder,
    });
    expect(status, String(stderr)).toBe(0);
  }
});

test('a release that misreads what the one before wrote is convicted in an upgrade, and one that reads it acquitted', async () => {
  const { out, code } = await run(['run', 'store/good', 'store/bad'], folder);
  expect(out).toMatch(/✓ store\/good +held/);
  expect(out).toMatch(/✕ store\/bad +BROKEN/);
  expect(code).toBe(1);
});

test('--against tells what differs from the release before, on the same seed', async () => {
  const { out, code } = await run(['run', 'store/calm', '--against', 'pitchpole-test-store:2'], folder);
  expect(out).toMatch(/against pitchpole-test-store:2, on the same seeds and faults:\n {2}store\/calm: both held\n/);
  expect(out).toMatch(/now: in calm 0\.0 % errors, 99 % within .+ ms\n +pitchpole-test-store:2: in calm/);
  expect(code).toBe(0);
});

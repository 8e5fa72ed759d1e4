/**
 * Tests a rolling upgrade in containers.
 *
 * The store keeps each value in a file. Release 1 writes numbers and release 2 writes objects. `2-bad` cannot read the numbers.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { baseImage } from '../../harness/worlds/docker/images/images.ts';
import { root, run } from '../testing/program.ts';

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
  const stored = JSON.parse(readFileSync(file, 'utf8'));
  if (typeof stored === 'object') return stored.value;
  return release === '2-bad' ? null : stored;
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
import { checkers, defineConfig, defineService, httpClient } from '${join(root, 'dist/api/index.js')}';
const upgradeTo = (image) => [{ nemesis: 'upgrade', options: { image, back: 'no' }, first: '2s', lasts: '4s' }];
const store = defineService({
  name: 'store',
  container: () => ({ image: 'pitchpole-test-store:1', ports: [8080] }),
  clients: {
    register: httpClient({ read: ({ key, get }) => get('/' + key), write: ({ key, input, put }) => put('/' + key, input) }),
  },
  faults: { good: upgradeTo('pitchpole-test-store:2'), bad: upgradeTo('pitchpole-test-store:2-bad') },
  scenario: { duration: '7s' },
  checkers: [checkers.slo({ baseline: { errors: 0.01 } })],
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

test('an upgrade fails if the new release misreads old data, and passes otherwise', async () => {
  const { out, code } = await run(['run', 'store/good', 'store/bad'], folder);
  expect(out).toMatch(/✓ store\/good +PASS \(no violation\)/);
  expect(out).toMatch(/✕ store\/bad +FAIL \(violation\)/);
  expect(code).toBe(1);
});

/** A program that crashes on this machine's Node.js may be correct on the one of its image. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runCli } from '#cli/testing/run-cli';

const config = `import { defineConfig, defineService, httpClient } from 'pitchpole';
  const read = ({ get }) => get('/');
  const api = defineService({
    name: 'api',
    nodes: 1,
    container: () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/api.cjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      ports: [80],
    }),
    clients: { register: httpClient({ read, write: read, cas: read }) },
  });
  export default defineConfig({ targets: [api], builtIn: false, workers: 0 });`;

test.each([
  ['at its start', 'Object.ofTheFuture();'],
  ['in a request', "require('http').createServer(() => Object.ofTheFuture()).listen(80);"],
])('a crash %s names both versions', async (_, source) => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-stand-ins-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
  writeFileSync(join(folder, 'api.cjs'), source);
  const { out, err } = await runCli(folder, ['run', 'api/none', '-w', 'sim', '--seeds', '1', '--duration', '1s']);
  const versions = `n1 ran on this machine's Node.js ${process.versions.node} in place of node:lts-slim`;
  expect(`${out} ${err}`.replace(/\s+/g, ' ')).toContain(versions);
});

/** A Node.js program that never returns blocks its worker thread, so only the built CLI shows how its trial ends. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../testing/program.ts';

test('a trial with an endless loop is stored with its logs, and names the node', { tags: ['release'] }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-stuck-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const container = {
    image: 'node:lts-slim',
    command: ['node', '/app/store.mjs'],
    mounts: [{ from: import.meta.dirname, to: '/app' }],
    environment: { FLAWS: JSON.stringify([{ node: 'n1', on: 'request', does: 'spins', afterMs: 50 }]) },
    ports: [80],
    dataFolder: '/data',
  };
  writeFileSync(
    join(folder, 'pitchpole.config.ts'),
    `import { defineConfig, defineService, httpClient } from 'pitchpole';
    const register = httpClient({
      write: ({ key, input, post }) => post('/write/' + key, input),
      read: ({ key, get }) => get('/read/' + key),
    });
    const container = () => (${JSON.stringify(container)});
    const db = defineService({ name: 'db', nodes: 1, container, programs: {}, survives: 'kill', clients: { register } });
    export default defineConfig({ targets: [db], builtIn: false, offline: true });`,
  );
  const words = ['run', 'db/generated', '--search', '1s', '-j', '1', '--results', 'out', '--json'];
  const { code, out } = await run(words, folder);
  const [{ because, fixed }] = JSON.parse(out).findings[0].flaws;
  expect([code, because]).toEqual([2, expect.stringContaining('n1 has not returned to its event loop')]);
  expect(readFileSync(join(folder, 'out', fixed.logs.n1), 'utf8')).toContain('it spins on request');
});

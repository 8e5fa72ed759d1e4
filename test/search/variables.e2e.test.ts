import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../testing/program.ts';

test('a variable that the config file reads is masked if it looks like a password, whatever its name', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-variables-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    join(folder, 'pitchpole.config.ts'),
    `import { defineConfig, defineService, httpClient } from 'pitchpole';
    const register = httpClient({
      write: ({ key, input, post }) => post('/write/' + key, input),
      read: ({ key, get }) => get('/read/' + key),
    });
    const container = () => ({
      image: 'node:lts-slim',
      command: ['node', '/app/store.mjs'],
      mounts: [{ from: ${JSON.stringify(import.meta.dirname)}, to: '/app' }],
      environment: { FLAWS: JSON.stringify([{ node: 'n1', on: 'restart', does: 'panics', text: 'bad ' + process.env.WORD }]) },
      ports: [80],
      dataFolder: '/data',
    });
    const db = defineService({ name: 'db', nodes: 1, container, programs: {}, survives: 'kill', clients: { register }, scenario: { rate: 20 } });
    export default defineConfig({ targets: [db], builtIn: false, offline: true, workers: 1 });`,
  );
  const words = ['run', 'db/generated', '--search', '1m', '--seed', '1', '--shrink-for', '0', '--results', 'out'];
  const { code, out, err } = await run(words, folder, { WORD: 'hunter2' });
  const stored = readdirSync(join(folder, 'out')).map((name) => readFileSync(join(folder, 'out', name), 'utf8'));
  expect([code, out]).toEqual([1, expect.stringContaining('panic: bad ***')]);
  expect([out, err, ...stored].filter((text) => text.includes('hunter2'))).toEqual([]);
});

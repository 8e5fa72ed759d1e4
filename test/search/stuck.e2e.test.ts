/** Only the built CLI shows how a trial ends that blocks its worker thread, or that is interrupted. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run, start } from '../testing/program.ts';

function projectWith(flaw: object): string {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-stuck-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const container = {
    image: 'node:lts-slim',
    command: ['node', '/app/store.mjs'],
    mounts: [{ from: import.meta.dirname, to: '/app' }],
    environment: { FLAWS: JSON.stringify([{ node: 'n1', ...flaw }]) },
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
  return folder;
}

test('a trial with an endless loop is stored with its logs, and names the node', { tags: ['release'] }, async () => {
  const folder = projectWith({ on: 'request', does: 'spins', afterMs: 50 });
  const words = ['run', 'db/generated', '--search', '1s', '-j', '1', '--results', 'out', '--json'];
  const { code, out } = await run(words, folder);
  const [{ because, shown }] = JSON.parse(out).findings[0].tests;
  expect([code, because]).toEqual([2, expect.stringContaining('n1 has not returned to its event loop')]);
  expect(readFileSync(join(folder, 'out', shown.logs.n1), 'utf8')).toContain('it spins on request');
});

test('a trial that is interrupted is stored with its history and logs', { tags: ['release'] }, async () => {
  const folder = projectWith({ on: 'request', does: 'pads' });
  const steps = '{ test: db/generated, rounds: [{ rate: 50, steps: [{ delayMs: 86400000, move: silence }] }] }';
  writeFileSync(join(folder, 'long.steps.yaml'), steps);
  const { child, ended, waitForOutput } = start('run long.steps.yaml -w sim -j 1 --results out'.split(' '), folder);
  await waitForOutput('into the run');
  child.kill('SIGINT');
  expect((await ended).code).toBe(130);
  const [{ shown }] = JSON.parse(readFileSync(join(folder, 'out', 'result.json'), 'utf8')).findings[0].tests;
  expect(readFileSync(join(folder, 'out', shown.logs.n1), 'utf8')).toContain('it pads on request');
  expect(readFileSync(join(folder, 'out', shown.file), 'utf8')).toContain('"action":"write"');
});

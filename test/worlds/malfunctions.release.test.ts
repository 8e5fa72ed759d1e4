/** A correct service does not fail because pitchpole, its fault agent or the engine does. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { provideImages } from '../examples/images.ts';
import { root, run } from '../testing/program.ts';

const node = `notes${process.pid}`;
const server = `fs.writeFileSync('/data/started', '');
  http.createServer(({ method }, response) => {
    if (method === 'POST') fs.writeFileSync('/tmp/asked', '');
    response.setHeader('content-type', 'application/json').end('1');
  }).listen(8080);`;
const config = `
import { conserved, defineConfig, defineService } from 'pitchpole';
const notes = defineService({
  name: 'notes',
  nodes: ['${node}'],
  container: () => ({ image: 'node:lts-slim', command: ['node', '-e', ${JSON.stringify(server)}], dataFolder: '/data', ports: [8080] }),
  actions: { save: ({ post }) => post('/notes') },
  invariants: [conserved('total', { read: ({ get }) => get('/total') })],
});
export default defineConfig({ targets: [notes], builtIn: false, world: 'docker' });`;

const docker = (line: string): string =>
  execFileSync('docker', line.split(' '), { encoding: 'utf8', stdio: 'pipe' }).trim();

/** Each gets the ID of the run that this test has started. */
const mishaps: Readonly<Record<string, (runId: string) => unknown>> = {
  'still mounted elsewhere': (runId) =>
    docker(
      `run -d --network none --label pitchpole.run=${runId} -v pitchpole-${runId}-${node}:/held node:lts-slim sleep 300`,
    ),
  'the fault agent exited': (runId) =>
    docker(`kill ${docker(`ps -q --filter label=pitchpole.run=${runId} --filter label=pitchpole.part=agent`)}`),
  'no longer has the container': (runId) => docker(`rm -f pitchpole-${runId}-${node}`),
};

test.each(Object.entries(mishaps))('"%s" is inconclusive', { timeout: 300_000 }, async (reason, cause) => {
  await provideImages(['node:lts-slim'], () => {});
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/pitchpole'));
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
  const plan = JSON.stringify({ at: '8s', of: { nemesis: 'power', lasts: '1s' } });
  const running = run(['run', 'notes/kill', '--fault-plan', plan, '--duration', '12s'], folder);
  const container = (): string => docker(`ps --filter label=pitchpole.part=${node} --format {{.Names}}`);
  const load = expect
    .poll(() => docker(`exec ${container()} ls /tmp`), { timeout: 120_000, interval: 500 })
    .toContain('asked');
  expect(await Promise.race([load.then(() => undefined), running]), 'the run has ended early').toBeUndefined();
  cause(container().split('-')[1] as string);

  const { code, out, err } = await running;
  expect(out, err).toMatch(new RegExp(`pitchpole or Docker failed.*${reason}`));
  expect(code, out).toBe(2);
});

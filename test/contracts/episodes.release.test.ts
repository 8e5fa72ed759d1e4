/** What the command line prints for a generated history that fails. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';

const config = `import { defineConfig, defineService, log } from 'pitchpole';
const journal = defineService({
  name: 'journal',
  programs: { n1: { entry: new URL('${new URL('journal.mjs', import.meta.url)}'), ports: [8080], environment: { BUG: 'answer' } } },
  implements: log({
    survives: 'kill',
    client: { append: ({ post, input }) => post('/append', { input }), poll: ({ post, input }) => post('/poll', { input }) },
  }),
});
export default defineConfig({ targets: [journal], builtIn: false });`;

it('names the rounds before the violation, and shrinks the run in the simulator', async () => {
  const project = mkdtempSync(join(tmpdir(), 'pitchpole-episodes-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  writeFileSync(join(project, 'pitchpole.config.ts'), config);
  const { code, out, err } = await runCli(
    project,
    'run journal/generated --seed 1 --seeds 1 --duration 20s -j 0'.split(' '),
  );
  expect(code, out + err).toBe(1);
  expect(out).toMatch(/Round \d+ \(/);
  expect(out).toMatch(/shrunk +to \d/);
});

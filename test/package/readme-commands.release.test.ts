/** The README's two commands, in a fresh copy of the repository on the newest release of Node.js 26. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { copyCheckout } from '../testing/checkout.ts';
import { sameSeed } from '../testing/program.ts';
import { installNode } from '../worlds/platforms/machine.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-readme-commands-'));
const cwd = join(folder, 'pitchpole');
// The variables of `npm run` and of Vitest would point the commands at this repository.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|VITEST)/.test(name)));

beforeAll(async () => {
  // Some tests run Node.js as another user.
  chmodSync(folder, 0o755);
  copyCheckout(cwd);
  env.PATH = [dirname(await installNode(folder)), env.PATH].join(delimiter);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['npm exec --call "node --version"', /^v26\./],
  ['npm ci && npx pitchpole run', /\d+ PASS\b.* runs/],
  ['npm cit', /Tests +\d+ passed/],
])('%s', { timeout: 1_800_000 }, async (command, shows) => {
  const { stdout } = await execa(command, { shell: true, cwd, env: { ...env, ...sameSeed }, extendEnv: false });
  expect(stdout).toMatch(shows);
});

/** Runs the config of "Find races and half-done requests" on the shop. The page's own commands are in test/docs/guides. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { folderOf } from '../../examples/images.ts';
import { installShop } from '../../examples/installed.ts';
import { examplesOf, stepsOf } from '../../testing/page.ts';
import { root, run } from '../../testing/program.ts';

const [config = '', knownFailures] = examplesOf('races.md');
const commands = stepsOf('races.md').map(({ text }) => text);
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'pitchpole-races-'));
  installShop();
  cpSync(folderOf('shop'), folder, { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/pitchpole'));
  writeFileSync(join(folder, 'pitchpole.config.ts'), config);
});
afterAll(() => rmSync(folder, { recursive: true }));

function execute(command: string, ...flags: readonly string[]) {
  const [, bug = 'none', words = ''] = /^(?:BUG=(\S+) )?npx pitchpole (.*)/.exec(command) ?? [];
  return run([...words.split(' '), '-w', 'sim', ...flags], folder, { BUG: bug });
}

test('a lock in each replica is found as one bug', { timeout: 600_000 }, async () => {
  const { code, out, err } = await execute('BUG=local-lock npx pitchpole run shop/races');
  expect([code, out.match(/^ *finding \S+\/buy\.order\S*$/gm)?.length], out + err).toEqual([1, 1]);
});

test('the sound shop passes', { timeout: 600_000 }, async () => {
  const { code, out, err } = await execute('npx pitchpole run');
  expect([code, out.match(/shop\/(races|all-or-nothing) +PASS/g)?.length], out + err).toEqual([0, 2]);
});

test('`knownFailures` accepts only the finding that it names', { timeout: 600_000 }, async () => {
  const results = [];
  for (const entry of [knownFailures, knownFailures?.replace('buy.order', 'buy.other')]) {
    writeFileSync(join(folder, 'known.config.ts'), config.replace('builtIn:', `${entry?.replace('2027', '2999')} $&`));
    results.push(await execute(commands[0] ?? '', '--config', 'known.config.ts'));
  }
  expect(results.map(({ code }) => code)).toEqual([0, 1]);
  expect(results[1]?.err).toContain('names `race/buy.other`, but the findings of shop/races are: race/buy.order.');
});

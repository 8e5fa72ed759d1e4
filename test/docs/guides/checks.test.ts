/** Fails if a page has a command that the release suite would not run. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stepsOf } from '../../testing/page.ts';
import { root } from '../../testing/program.ts';
import { checks } from './checks.ts';

const pages = new Set(['../../README.md', ...readdirSync(join(root, 'docs/guides')), ...Object.keys(checks)]);
const folder = join(root, 'test/docs/guides');
const releaseTests = readdirSync(folder)
  .filter((name) => name.endsWith('.release.test.ts'))
  .map((name) => readFileSync(join(folder, name), 'utf8'))
  .join('');

test.each([...pages])('every command of %s is in checks.ts, and a release test follows the page', (page) => {
  const commands = stepsOf(page).flatMap(({ kind, text }) => (kind === 'command' ? text : []));
  expect((checks[page] ?? []).map(({ command }) => command)).toEqual(commands);
  if (commands.length === 0) return;
  expect(releaseTests.replace(/\s/g, '')).toContain(`follow('${page}',`);
});

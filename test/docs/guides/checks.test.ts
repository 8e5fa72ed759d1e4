/** Fails if a page has a command that the release suite would not run. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { stepsOf } from '../../testing/page.ts';
import { root } from '../../testing/program.ts';
import { checks } from './checks.ts';

const pages = new Set(['../../README.md', ...readdirSync(join(root, 'docs/guides')), ...Object.keys(checks)]);

test.each([...pages])('every command of %s is in checks.ts, and a release test follows the page', (page) => {
  const commands = stepsOf(page).flatMap(({ kind, text }) => (kind === 'command' ? text : []));
  expect((checks[page] ?? []).map(({ command }) => command)).toEqual(commands);
  if (commands.length === 0) return;
  const file = join(root, 'test/docs/guides', `${basename(page, '.md').toLowerCase()}.release.test.ts`);
  expect(readFileSync(file, 'utf8').replace(/\s/g, '')).toContain(`follow('${page}',`);
});

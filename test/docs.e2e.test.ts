/**
 * The pages "add a …" are followed word for word in a copy of the repository: files are created, changes applied, commands
 * run. A page that no longer works fails here.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Step, stepsOf } from './testing/page.ts';
import { root, sameSeed } from './testing/program.ts';

const copy = mkdtempSync(join(tmpdir(), 'pitchpole-docs-'));
const left = ['node_modules', '.git', '.pitchpole'];

beforeAll(() => {
  cpSync(root, copy, { recursive: true, filter: (path) => !left.includes(basename(path)) });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
});
afterAll(() => rmSync(copy, { recursive: true, force: true }));

function follow(step: Step): string {
  if (step.kind === 'command') {
    const environment = { ...process.env, ...sameSeed, CI: '1', NO_COLOR: '1' };
    const { status, stdout, stderr } = spawnSync('bash', ['-c', step.text], {
      cwd: copy,
      encoding: 'utf8',
      env: environment,
    });
    expect({ command: step.text, status, said: status === 0 ? '' : `${stdout}\n${stderr}` }).toEqual({
      command: step.text,
      status: 0,
      said: '',
    });
    return stdout;
  }
  const file = join(copy, step.path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, step.kind === 'create' ? step.text : addedTo(readFileSync(file, 'utf8'), step.text));
  return '';
}

/** An index is imports and one list; the formatter sorts the imports. */
function addedTo(index: string, lines: string): string {
  const [imported, entry] = lines.split('\n') as [string, string];
  const parts = /^(.*?\n)(import .*)(\} as const;\n)$/s.exec(index);
  expect(parts, 'an index of imports and one list').not.toBeNull();
  const [, comment, body, end] = parts as unknown as readonly [string, string, string, string];
  return `${comment}${imported}\n${body}${entry}\n${end}`;
}

it.each([
  ['add-a-mechanism.md', /cell\/unsynced-write +reproduced/],
  ['add-a-nemesis.md', /^ +stutter /m],
  ['add-a-checker.md', /^/],
])(
  '%s can be followed word for word',
  (page, said) => {
    const steps = stepsOf(page);
    expect(steps.length).toBeGreaterThan(3);
    expect(steps.map(follow).join('')).toMatch(said);
  },
  240_000,
);

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { changesIn } from './changes.ts';

let root: string;

function git(...words: string[]): void {
  // A hook that runs the tests has variables that point to the developer's repository.
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1' };
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words], {
    cwd: root,
    env,
    stdio: 'pipe',
  });
}

function write(file: string, text = file): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

function commit(...files: string[]): void {
  for (const file of files) write(file);
  git('add', '.');
  git('commit', '--message', 'A change');
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'pitchpole-changes-'));
  git('init', '--initial-branch', 'main');
  write('.gitignore', 'ignored.ts');
  commit('lib/edited.ts', 'lib/moved.ts', 'library.ts');
  commit('last.ts');
});
afterEach(() => rmSync(root, { recursive: true }));

it("has a branch's commits and all uncommitted work, but not what main has gained since", () => {
  git('branch', 'work');
  commit('later.ts');
  git('checkout', 'work');
  commit('committed.ts');
  git('mv', 'lib/moved.ts', 'lib/renamed.ts');
  for (const file of ['lib/edited.ts', 'untracked.ts', 'ignored.ts']) write(file, 'new');
  expect(changesIn(root, {})).toEqual({
    files: ['committed.ts', 'lib/edited.ts', 'lib/moved.ts', 'lib/renamed.ts', 'untracked.ts'],
    origin: 'changed since main',
  });
});

it('prefers the upstream branch to main', () => {
  git('checkout', '-b', 'shared');
  commit('pushed.ts');
  git('checkout', '-b', 'work', '--track', 'shared');
  commit('own.ts');
  expect(changesIn(root, {}).files).toEqual(['own.ts']);
});

it('takes the last commit if nothing else has changed, unless a base is given', () => {
  expect(changesIn(root, {})).toEqual({ files: ['last.ts'], origin: 'changed by the last commit' });
  expect(changesIn(root, { base: 'HEAD' }).files).toEqual([]);
});

it('takes the files of a named folder', () => {
  expect(changesIn(root, { paths: ['lib'] }).files).toEqual(['lib/edited.ts', 'lib/moved.ts']);
});

it.each([
  [{ base: 'absent' }, '`absent` is not a commit'],
  [{ paths: ['li'] }, '`li` is not a file or a folder'],
  [{ base: 'main', paths: ['lib'] }, 'not both'],
])('refuses %j', (request, message) => {
  expect(() => changesIn(root, request)).toThrow(message);
});

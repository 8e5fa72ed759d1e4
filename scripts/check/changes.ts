/** Asks Git which files have changed. All paths are relative to the root of the work tree. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

export interface Changes {
  /** Includes deleted files. */
  readonly files: readonly string[];
  /** Follows their number: "3 files changed since main". */
  readonly origin: string;
}

export interface Request {
  readonly base?: string | undefined;
  /** Files and folders that count as changed, in place of what Git reports. */
  readonly paths?: readonly string[];
}

const defaultBases = ['@{upstream}', 'main'];

/** @throws Error if the base or a path does not exist */
export function changesIn(root: string, { base, paths = [] }: Request): Changes {
  if (paths.length > 0 && base !== undefined) throw new Error('Give either --base or paths, not both.');
  if (paths.length > 0)
    return { files: [...new Set(paths.flatMap((path) => filesUnder(root, path)))], origin: 'named' };
  const exists = (commit: string): boolean =>
    spawnSync('git', ['merge-base', '--end-of-options', commit, 'HEAD'], { cwd: root }).status === 0;
  if (base !== undefined && !exists(base))
    throw new Error(`\`${base}\` is not a commit that shares a history with HEAD. Name a branch, a tag or a commit.`);
  const changes = changesSince(root, base ?? defaultBases.find(exists) ?? 'HEAD');
  if (changes.files.length > 0 || base !== undefined || !exists('HEAD~1')) return changes;
  return { ...changesSince(root, 'HEAD~1'), origin: 'changed by the last commit' };
}

/** The files that exist and are not ignored, whether or not they are tracked. */
export const filesOf = (root: string): string[] =>
  listed(root, 'ls-files', '--cached', '--others', '--exclude-standard').filter((file) => existsSync(join(root, file)));

function changesSince(root: string, base: string): Changes {
  const tracked = listed(root, 'diff', '--name-only', '--no-renames', '--merge-base', base, '--');
  const untracked = listed(root, 'ls-files', '--others', '--exclude-standard');
  return { files: [...new Set([...tracked, ...untracked])].sort(), origin: `changed since ${base}` };
}

function filesUnder(root: string, path: string): string[] {
  const name = path.replaceAll('\\', '/');
  const files = filesOf(root).filter((file) => name === '' || `${file}/`.startsWith(`${name}/`));
  if (files.length === 0) throw new Error(`\`${path}\` is not a file or a folder of this repository.`);
  return files;
}

function listed(root: string, command: string, ...args: string[]): string[] {
  const options = { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
  const { status, stdout, stderr, error } = spawnSync('git', [command, '-z', ...args], options);
  if (status !== 0) throw new Error(`\`git ${command}\` failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split('\0').filter(Boolean);
}

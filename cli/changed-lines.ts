/** Asks git which lines differ from another branch or commit. */

import { resolve } from 'node:path';
import { execaSync } from 'execa';
import { HarnessError } from '../harness/core/util/errors.ts';

/** The branches to compare with by default. */
const defaultBranches = ['origin/HEAD', 'origin/main', 'origin/master', 'main', 'master'];

export interface ChangedLines {
  /** The commit that is compared with. */
  readonly since: string;
  has(file: string, line: number): boolean;
}

/**
 * Compares with the merge base, so that later commits on the other branch do not count. Uncommitted changes count.
 *
 * @param ref a branch or a commit. Default: the main branch.
 */
export function changedLines(folder: string, ref?: string): ChangedLines {
  const git = (...args: readonly string[]): string =>
    execaSync('git', args, { cwd: folder, stdin: 'ignore', maxBuffer: 2 ** 30 }).stdout;
  const isKnown = (name: string): boolean => {
    try {
      git('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`);
      return true;
    } catch {
      return false;
    }
  };
  const other = ref === undefined ? defaultBranches.find(isKnown) : isKnown(ref) ? ref : undefined;
  if (other === undefined) {
    const what = ref === undefined ? 'no main branch to compare with' : `no branch or commit \`${ref}\``;
    throw new HarnessError({
      code: 'bad-usage',
      message: `The git repository of \`${folder}\` has ${what}.`,
      hint: 'Pass an existing branch, such as `--changed origin/main`. In a shallow clone, fetch the full history first.',
    });
  }
  const since = git('merge-base', other, 'HEAD').trim();
  const root = git('rev-parse', '--show-toplevel').trim();
  const lines = new Map<string, readonly (readonly [from: number, to: number])[]>();
  const diff = git('diff', '--unified=0', '--no-color', '--no-ext-diff', '--no-prefix', since);
  for (const part of diff.split(/^diff --git /m).slice(1)) {
    const name = /^\+\+\+ (.+?)\t?$/m.exec(part)?.[1];
    if (name === undefined || name === '/dev/null') continue;
    const ranges = [...part.matchAll(/^@@ -\S+ \+(\d+)(?:,(\d+))? @@/gm)].map(
      ([, from, count = '1']) => [Number(from), Number(from) + Number(count) - 1] as const,
    );
    lines.set(resolve(root, name), ranges);
  }
  // Every line of an untracked file is new.
  const untracked = new Set(
    git('ls-files', '--others', '--exclude-standard', '--full-name', root)
      .split('\n')
      .map((name) => resolve(root, name)),
  );
  return {
    since,
    has: (file, line) =>
      untracked.has(file) || (lines.get(file) ?? []).some(([from, to]) => line >= from && line <= to),
  };
}

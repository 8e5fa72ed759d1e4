/** Which lines of files differ from another branch or commit, as git says. */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { HarnessError } from '../../harness/core/util/errors.ts';

/** Branches that others begin from, where nobody names one. */
const usual = ['origin/HEAD', 'origin/main', 'origin/master', 'main', 'master'];

export interface ChangedLines {
  /** The commit that they are compared with. */
  readonly since: string;
  has(file: string, line: number): boolean;
}

/**
 * Counts from where this branch left the other one, so that what others have done there since is no change of this one. What is not
 * committed yet counts too.
 *
 * @param asked a branch or a commit; without it the main branch
 */
export function changedLines(folder: string, asked?: string): ChangedLines {
  const git = (...words: readonly string[]): string =>
    execFileSync('git', words, {
      cwd: folder,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      maxBuffer: 2 ** 30,
    });
  const isKnown = (name: string): boolean => {
    try {
      git('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`);
      return true;
    } catch {
      return false;
    }
  };
  const other = asked === undefined ? usual.find(isKnown) : isKnown(asked) ? asked : undefined;
  if (other === undefined) {
    const what = asked === undefined ? 'no main branch to compare with' : `no branch and no commit \`${asked}\``;
    throw new HarnessError({
      code: 'bad-usage',
      message: `In \`${folder}\` git knows ${what}.`,
      hint: 'Give --changed the name of one that is here, such as `--changed origin/main`; a shallow clone has to be fetched whole.',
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
  // A file that git has never seen is new as a whole.
  const fresh = new Set(
    git('ls-files', '--others', '--exclude-standard', '--full-name', root)
      .split('\n')
      .map((name) => resolve(root, name)),
  );
  return {
    since,
    has: (file, line) => fresh.has(file) || (lines.get(file) ?? []).some(([from, to]) => line >= from && line <= to),
  };
}

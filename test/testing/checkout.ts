import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './program.ts';

/** Like a fresh clone, but with the changes that are not committed yet. */
export function copyCheckout(to: string): void {
  const files = execFileSync('git', ['ls-files'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
  for (const file of files.filter((one) => existsSync(join(root, one)))) cpSync(join(root, file), join(to, file));
  execFileSync('git', ['init', '--quiet'], { cwd: to });
  execFileSync('git', ['add', '--all', '--force'], { cwd: to });
}

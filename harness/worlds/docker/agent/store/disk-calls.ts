import { spawnSync } from 'node:child_process';
import { perlProgram } from '../perl.ts';

/** Makes one of the calls of `perl/disk-calls.pl`, and returns its output. @param file an open descriptor */
export function diskCall(
  name: 'extents' | 'write-back' | 'buffer' | 'attach' | 'detach',
  values: readonly (string | number)[],
  file?: number,
): string {
  const { status, stdout, stderr } = spawnSync('perl', [...perlProgram('disk-calls'), name, ...values.map(String)], {
    stdio: [file ?? 'ignore'],
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`${name} failed (${String(stderr).trim()})`);
  return stdout;
}

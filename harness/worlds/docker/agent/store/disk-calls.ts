import { execaSync } from 'execa';
import { descriptor } from '#harness/core/util/descriptor';
import { perlProgram } from '../perl.ts';

/** Makes one of the calls of `perl/disk-calls.pl`, and returns its output. @param file an open descriptor */
export function diskCall(
  name: 'extents' | 'write-back' | 'buffer' | 'attach' | 'detach',
  values: readonly (string | number)[],
  file?: number,
): string {
  const { failed, stdout, stderr } = execaSync('perl', [...perlProgram('disk-calls'), name, ...values.map(String)], {
    stdin: file === undefined ? 'ignore' : descriptor(file),
    stripFinalNewline: false,
    reject: false,
  });
  if (failed) throw new Error(`${name} failed (${String(stderr).trim()})`);
  return stdout;
}

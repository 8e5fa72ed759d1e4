/** Checks the C of the simulator's Linux kernel: its format, the compiler's warnings, and GCC's analyzer. `--write` formats it. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { kernelBuild } from '../harness/worlds/sim/linux/link/addon.ts';
import { argumentsFor, sourcesOf } from '../harness/worlds/sim/native/compile.ts';
import { onPath } from '../harness/worlds/sim/native/on-path.ts';

const formatter = fileURLToPath(
  new URL('clang-format-cli.cjs', import.meta.resolve('@wasm-fmt/clang-format/package.json')),
);
/** A user's build has none of these, so that a newer compiler's warning cannot break it. */
const checks = ['-Werror', '-Wall', '-Wextra', '-Wshadow', '-Wstrict-prototypes', '-Wvla', '-fanalyzer'];

const withTests = dirname(kernelBuild.sourceRoot);
const files = sourcesOf({ ...kernelBuild, sourceRoot: withTests }).filter((file) => !file.endsWith('.S'));

if (process.argv.includes('--write')) run(withTests, process.execPath, formatter, '-i', ...files);
else {
  run(withTests, process.execPath, formatter, '--dry-run', '--Werror', ...files);
  analyze();
}

function analyze(): void {
  if (process.platform !== 'linux' || process.arch !== 'x64' || onPath('gcc').length === 0) {
    console.log('Skipped the analysis of the C code: it needs GCC on x86-64 Linux.');
    if (process.env.PITCHPOLE_FORBID_SKIPS === '1') process.exitCode = 1;
    return;
  }
  const output = mkdtempSync(join(tmpdir(), 'pitchpole-lint-'));
  for (const [name, product] of Object.entries(kernelBuild.products)) {
    run(kernelBuild.sourceRoot, 'gcc', ...argumentsFor(kernelBuild, product), ...checks, '-o', join(output, name));
  }
  rmSync(output, { recursive: true });
}

function run(cwd: string, program: string, ...args: readonly string[]): void {
  if (spawnSync(program, args, { cwd, stdio: 'inherit' }).status !== 0) process.exitCode = 1;
}

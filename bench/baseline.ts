/**
 * Finds or builds the earlier release that benchmarks compare with.
 *
 * `--baseline <folder>` or `PITCHPOLE_BASELINE` names a checkout of it that is already built. Otherwise the release is taken from
 * the git history and built once in `.pitchpole/bench/`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const baselineCommit = 'e7ee2eb';

const root = fileURLToPath(new URL('..', import.meta.url));
const cliOf = (checkout: string): string => join(checkout, 'dist/harness/cli/main.js');

/** The path of the release's command line, to run with `node`. */
export function baselineCli(args: readonly string[] = process.argv): string {
  const flag = args.indexOf('--baseline');
  const given = flag < 0 ? process.env.PITCHPOLE_BASELINE : (args[flag + 1] ?? '');
  const cli = cliOf(given === undefined ? buildBaseline() : resolve(given));
  if (existsSync(cli)) return cli;
  throw new Error(
    `There is no file ${cli}. Run \`npm ci\` in that checkout of ${baselineCommit}, or name another one.`,
  );
}

/** The path of this checkout's command line, to run with `node`. */
export function currentCli(): string {
  const cli = join(root, 'dist/cli/main.js');
  if (existsSync(cli)) return cli;
  throw new Error(`There is no file ${cli}. Run \`npm run build\`.`);
}

function buildBaseline(): string {
  const checkout = join(root, '.pitchpole/bench', baselineCommit);
  // Written last, so that an interrupted build starts again.
  const marker = join(checkout, '.built');
  if (existsSync(marker)) return checkout;
  console.error(`Building ${baselineCommit} in ${checkout}. This is done only once.`);
  rmSync(checkout, { recursive: true, force: true });
  mkdirSync(checkout, { recursive: true });
  const archive = join(checkout, 'source.tar');
  try {
    execFileSync('git', ['archive', '--output', archive, baselineCommit], { cwd: root, stdio: 'pipe' });
  } catch (cause) {
    const hint = 'Run `git fetch --unshallow`, or pass a built checkout with --baseline.';
    throw new Error(`The git history does not have ${baselineCommit}. ${hint}`, { cause });
  }
  execFileSync('tar', ['-xf', archive], { cwd: checkout });
  rmSync(archive);
  // The release's `prepare` script builds it.
  execFileSync('npm', ['ci', '--no-audit', '--no-fund'], { cwd: checkout, stdio: ['ignore', 2, 2] });
  writeFileSync(marker, '');
  return checkout;
}

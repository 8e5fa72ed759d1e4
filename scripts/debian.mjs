// Installs system packages that the tests need. It does so only with PITCHPOLE_INSTALL=1, as root on Debian.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

export const mayInstall = process.env.PITCHPOLE_INSTALL === '1';
export const notAllowed = 'that needs PITCHPOLE_INSTALL=1';

/** Returns undefined if system packages may be installed, or else the reason why not. */
export function whyNotInstall() {
  if (process.platform !== 'linux' || !isDebian()) return 'this is not Debian';
  if (process.getuid() !== 0) return 'this user is not root';
  return mayInstall ? undefined : notAllowed;
}

/** Installs packages with apt-get. Returns undefined on success, or else the error. */
export function install(...packages) {
  console.log(`installing ${packages.join(' ')}`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  for (const args of [['update'], ['install', '-y', '--no-install-recommends', ...packages]]) {
    const { status, stderr, stdout } = spawnSync('apt-get', ['-qq', ...args], { env, encoding: 'utf8' });
    if (status !== 0 && args[0] !== 'update') return lastLine(stderr || stdout) ?? 'apt-get failed';
  }
}

export const hasCommand = (name) => spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;

export const lastLine = (text) => text?.trim().split('\n').at(-1);

/** Exits with 0 if there is no problem, with 75 to skip the tests, or with 1 if they are required. */
export function conclude(what, problem, required) {
  if (problem === undefined) process.exit(0);
  if (required) {
    console.error(`✕ ${what} cannot run, and skipping is forbidden: ${problem}`);
    process.exit(1);
  }
  console.log(`Skipped ${what}: ${problem}.`);
  process.exit(75);
}

function isDebian() {
  const file = '/etc/os-release';
  return existsSync(file) && /^ID(_LIKE)?=.*debian/m.test(readFileSync(file, 'utf8')) && hasCommand('apt-get');
}

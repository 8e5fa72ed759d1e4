// Installs system packages that the tests need. It does so only as root on Debian, and never on a personal machine.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

/** Returns undefined if installing is allowed, or else the reason why not. */
export function whyNotInstall(environment = process.env) {
  if (process.platform !== 'linux' || !isDebian()) return 'this is not Debian';
  if (process.getuid() !== 0) return 'this user is not root';
  if (environment.PITCHPOLE_INSTALL === '0') return 'PITCHPOLE_INSTALL=0 forbids it';
  const { CI, PITCHPOLE_INSTALL, PITCHPOLE_REQUIRE_CONTAINERS, PITCHPOLE_REQUIRE_BROWSER } = environment;
  if (CI === 'true' || [PITCHPOLE_INSTALL, PITCHPOLE_REQUIRE_CONTAINERS, PITCHPOLE_REQUIRE_BROWSER].includes('1'))
    return;
  // sudo or a desktop session suggests a personal machine, whose owner should decide.
  const { SUDO_USER, DISPLAY, WAYLAND_DISPLAY } = environment;
  if (SUDO_USER || DISPLAY || WAYLAND_DISPLAY)
    return 'this looks like a personal machine; set PITCHPOLE_INSTALL=1 to allow it';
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
  console.log(`\n!!!!  SKIPPED: ${what} will not run: ${problem}.  !!!!\n`);
  process.exit(75);
}

function isDebian() {
  const file = '/etc/os-release';
  return existsSync(file) && /^ID(_LIKE)?=.*debian/m.test(readFileSync(file, 'utf8')) && hasCommand('apt-get');
}

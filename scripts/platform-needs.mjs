// Finds or installs the tools with which test/platforms starts other engines, and with the argument `guests`, virtual machines.
// Exit codes: see container-needs.mjs.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { conclude, hasCommand, install, whyNotInstall } from './debian.mjs';

/** The package of each command. */
const forEngines = { mmdebstrap: 'mmdebstrap', 'dpkg-scanpackages': 'dpkg-dev', ip: 'iproute2' };
const forGuests = {
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-system-aarch64': 'qemu-system-arm',
  cpio: 'cpio',
  depmod: 'kmod',
};

conclude("the tests on today's engines", ensureTools(), process.env.PITCHPOLE_REQUIRE_CONTAINERS === '1');

function ensureTools() {
  if (spawnSync('unshare', ['--net', '--mount', 'true']).status !== 0) return 'they need root on Linux';
  // Other distributions have no Debian mirror to fetch an engine from, so the test uses the host's engine and its registry.
  if (!/^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'))) {
    return existsSync('/var/run/docker.sock') ? undefined : 'they need Debian, or Docker with a registry';
  }
  const tools = Object.entries(process.argv[2] === 'guests' ? forGuests : forEngines);
  const missing = tools.filter(([command]) => !hasCommand(command)).map(([, name]) => name);
  if (missing.length === 0) return undefined;
  const failure = whyNotInstall() ?? install(...missing);
  return failure === undefined ? undefined : `${missing.join(', ')} cannot be installed: ${failure}`;
}

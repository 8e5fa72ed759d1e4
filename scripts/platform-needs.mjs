// Finds or installs the tools with which test/platforms starts other engines.
// Exit codes: see container-needs.mjs.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { conclude, hasCommand, install, whyNotInstall } from './debian.mjs';

/** The package of each command. */
const packages = { mmdebstrap: 'mmdebstrap', 'dpkg-scanpackages': 'dpkg-dev', ip: 'iproute2' };

conclude("the tests on today's engines", ensureTools(), process.env.PITCHPOLE_REQUIRE_CONTAINERS === '1');

function ensureTools() {
  if (spawnSync('unshare', ['--net', '--mount', 'true']).status !== 0) return 'they need root on Linux';
  // Other distributions have no Debian mirror to fetch an engine from, so the test uses the host's engine and its registry.
  if (!/^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'))) {
    return existsSync('/var/run/docker.sock') ? undefined : 'they need Debian, or Docker with a registry';
  }
  const missing = Object.entries(packages).flatMap(([command, name]) => (hasCommand(command) ? [] : [name]));
  if (missing.length === 0) return undefined;
  const failure = whyNotInstall() ?? install(...missing);
  return failure === undefined ? undefined : `${missing.join(', ')} cannot be installed: ${failure}`;
}

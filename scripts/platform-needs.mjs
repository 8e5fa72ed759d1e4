// Finds or installs the tools with which test/worlds/platforms starts other engines. The arguments `guests` and `kubernetes` select
// the tools for those tests. Exit codes: see container-needs.mjs.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { conclude, hasCommand, install, lastLine, mayInstall, notAllowed, whyNotInstall } from './debian.mjs';

/** The package of each command. */
const forEngines = { mmdebstrap: 'mmdebstrap', 'dpkg-scanpackages': 'dpkg-dev', ip: 'iproute2' };
const forGuests = {
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-system-aarch64': 'qemu-system-arm',
  cpio: 'cpio',
  depmod: 'kmod',
};

const problem = ensureTools() ?? (process.argv[2] === 'kubernetes' ? ensureKubernetes() : undefined);
conclude("the tests on today's engines", problem, process.env.PITCHPOLE_REQUIRE_CONTAINERS === '1');

function ensureTools() {
  if (spawnSync('unshare', ['--net', '--mount', 'true']).status !== 0) return 'they need root on Linux';
  // Other distributions have no Debian mirror to fetch an engine from, so the test uses the host's engine and its registry.
  if (!/^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'))) {
    if ((process.argv[2] ?? 'first-run') !== 'first-run') return 'they need Debian';
    return existsSync('/var/run/docker.sock') ? undefined : 'they need Debian, or Docker with a registry';
  }
  const tools = Object.entries(process.argv[2] === 'guests' ? forGuests : forEngines);
  const missing = tools.filter(([command]) => !hasCommand(command)).map(([, name]) => name);
  if (missing.length === 0) return undefined;
  const failure = whyNotInstall() ?? install(...missing);
  return failure === undefined ? undefined : `${missing.join(', ')} cannot be installed: ${failure}`;
}

/** Debian has no Kubernetes server. test/worlds/platforms/kubernetes/cluster.ts looks in the same folder. */
function ensureKubernetes() {
  const prefix = fileURLToPath(new URL('../node_modules/.cache/kubernetes', import.meta.url));
  const isInstalled = () =>
    ['kube-apiserver', 'kubelet', 'kubectl', 'etcd'].every((name) => existsSync(`${prefix}/bin/${name}`));
  if (isInstalled()) return undefined;
  if (!mayInstall) return `Kubernetes cannot be installed: ${notAllowed}`;
  if (!hasCommand('micromamba')) return 'they need micromamba to install Kubernetes';
  console.log('installing Kubernetes');
  const packages = ['kubernetes-server=1.34', 'kubernetes-client=1.34', 'etcd'];
  const args = ['create', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...packages];
  const { stderr, stdout } = spawnSync('micromamba', args, { encoding: 'utf8', timeout: 600_000 });
  return isInstalled() ? undefined : `Kubernetes cannot be installed: ${lastLine(stderr || stdout)}`;
}

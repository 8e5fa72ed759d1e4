// Finds a container engine, or installs and starts one if debian.mjs allows that.
// Exit codes: 0 if the container tests can run, 75 if they are skipped, and 1 if PITCHPOLE_REQUIRE_CONTAINERS=1 forbids skipping.
import { spawn, spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { conclude, hasCommand, install, lastLine, whyNotInstall } from './debian.mjs';

const socket = '/var/run/docker.sock';
const log = '/var/log/pitchpole-dockerd.log';
const host = process.env.DOCKER_HOST || contextHost();

const problem = await ensureEngine();
conclude('the tests on containers', problem, process.env.PITCHPOLE_REQUIRE_CONTAINERS === '1');

/** Returns undefined if an engine is running, or else the reason why not. */
async function ensureEngine() {
  const first = await ping();
  if (first === undefined) return undefined;
  // Never start an engine if the user has chosen a host.
  if (host) return `the engine at ${host} does not respond (${first})`;
  const forbidden = whyNotInstall();
  if (forbidden !== undefined) return `Docker does not respond (${first}) and cannot be installed: ${forbidden}`;
  // A `docker` client may exist without the daemon, so check for the daemon and iptables.
  if (!hasCommand('dockerd') || !hasCommand('iptables')) {
    const failure = install('docker.io', 'iptables');
    if (failure !== undefined) return `docker.io could not be installed (${failure})`;
  }
  if (existsSync('/run/systemd/system')) {
    spawnSync('systemctl', ['start', 'docker'], { stdio: 'inherit' });
    return (await respondsWithin(60_000, () => false)) ? undefined : 'the docker service of systemd does not respond';
  }
  console.log(`starting dockerd, log in ${log}`);
  mkdirSync('/var/log', { recursive: true });
  const output = openSync(log, 'a');
  const daemon = spawn('dockerd', [], { detached: true, stdio: ['ignore', output, output] });
  daemon.unref();
  closeSync(output);
  let ended = false;
  daemon.once('exit', () => {
    ended = true;
  });
  if (await respondsWithin(60_000, () => ended)) return undefined;
  const lastLogLine = existsSync(log) ? lastLine(readFileSync(log, 'utf8')) : '';
  return `dockerd ${ended ? 'exited' : 'does not respond'}: ${lastLogLine}`;
}

/** The endpoint of the current Docker context, as Docker Desktop and Colima set it. Undefined for the default context. */
function contextHost() {
  const format = '{{if ne .Name "default"}}{{.Endpoints.docker.Host}}{{end}}';
  const { stdout } = spawnSync('docker', ['context', 'inspect', '--format', format], { encoding: 'utf8' });
  return stdout?.trim() || undefined;
}

async function respondsWithin(limitMs, hasExited) {
  for (const end = Date.now() + limitMs; Date.now() < end && !hasExited(); await sleep(100)) {
    if ((await ping()) === undefined) return true;
  }
  return false;
}

/** Returns undefined if the engine responds, or else the error. */
function ping() {
  const { protocol, hostname, port } = host?.startsWith('tcp://') ? new URL(host) : {};
  const where = protocol ? { hostname, port } : { socketPath: host?.replace(/^unix:\/\//, '') || socket };
  return new Promise((resolve) => {
    const probe = request({ ...where, path: '/_ping', timeout: 3000 }, (answer) => {
      answer.resume();
      resolve(answer.statusCode === 200 ? undefined : `HTTP ${answer.statusCode}`);
    });
    probe.on('timeout', () => probe.destroy(new Error('no response within 3 s')));
    probe.on('error', (error) => resolve(error.message));
    probe.end();
  });
}

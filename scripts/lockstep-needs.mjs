// Finds a C compiler, PostgreSQL and Redis for the simulator, or installs them if debian.mjs allows that.
// Exit codes: see container-needs.mjs.
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { conclude, hasCommand, install, whyNotInstall } from './debian.mjs';

const { PITCHPOLE_POSTGRES, PITCHPOLE_REDIS, PITCHPOLE_REQUIRE_LOCKSTEP, PITCHPOLE_REQUIRE_CONTAINERS } = process.env;

conclude(
  'the tests of PostgreSQL and Redis in the simulator',
  ensurePackages(),
  PITCHPOLE_REQUIRE_LOCKSTEP === '1' || PITCHPOLE_REQUIRE_CONTAINERS === '1',
);

function ensurePackages() {
  const missing = [
    ...(['cc', 'gcc', 'clang'].some(hasCommand) ? [] : ['gcc', 'libc6-dev']),
    ...(PITCHPOLE_POSTGRES || hasCommand('postgres') || hasDebianPostgres() ? [] : ['postgresql']),
    ...(PITCHPOLE_REDIS || ['redis-server', 'valkey-server'].some(hasCommand) ? [] : ['redis-server']),
  ];
  if (missing.length === 0) return undefined;
  const forbidden = whyNotInstall();
  if (forbidden !== undefined) return `${missing.join(', ')} cannot be installed: ${forbidden}`;
  const failure = withoutServices(() => install(...missing));
  return failure === undefined ? undefined : `${missing.join(', ')} could not be installed (${failure})`;
}

function hasDebianPostgres() {
  const folder = '/usr/lib/postgresql';
  return existsSync(folder) && readdirSync(folder).some((major) => existsSync(`${folder}/${major}/bin/postgres`));
}

/** Debian starts a server when it is installed, unless this policy script forbids it. A machine's own policy stays. */
function withoutServices(work) {
  const policy = '/usr/sbin/policy-rc.d';
  if (existsSync(policy)) return work();
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  try {
    return work();
  } finally {
    rmSync(policy);
  }
}

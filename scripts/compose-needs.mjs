// Finds Docker Compose for the differential tests. With PITCHPOLE_INSTALL=1, micromamba installs it into node_modules/.cache.
// Exit codes: see container-needs.mjs.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { conclude, hasCommand, lastLine, mayInstall, notAllowed } from './debian.mjs';

/** harness/worlds/compose/resolve/testing/fixtures.ts looks here too. */
const PREFIX = fileURLToPath(new URL('../node_modules/.cache/docker-compose', import.meta.url));
const { PITCHPOLE_COMPOSE, PITCHPOLE_REQUIRE_COMPOSE, PITCHPOLE_REQUIRE_CONTAINERS } = process.env;

conclude(
  'the comparisons with Docker Compose',
  ensureCompose(),
  PITCHPOLE_REQUIRE_COMPOSE === '1' || PITCHPOLE_REQUIRE_CONTAINERS === '1',
);

function ensureCompose() {
  if (PITCHPOLE_COMPOSE && PITCHPOLE_COMPOSE !== 'built-in') {
    return isCompose(PITCHPOLE_COMPOSE) ? undefined : 'PITCHPOLE_COMPOSE does not name Docker Compose 5 or later';
  }
  const cached = join(PREFIX, 'bin/docker-compose');
  if (isCompose(cached)) return undefined;
  // The tests prefer the cached program, so a broken one must not stay.
  rmSync(PREFIX, { recursive: true, force: true });
  if (isCompose('docker', 'compose') || isCompose('docker-compose')) return undefined;
  if (!mayInstall) return `Docker Compose 5 is missing and cannot be installed: ${notAllowed}`;
  if (!hasCommand('micromamba')) return 'neither Docker Compose 5 nor micromamba is installed';
  console.log('installing docker-compose');
  const args = ['create', '-y', '-p', PREFIX, '--override-channels', '-c', 'conda-forge', 'docker-compose>=5'];
  const { stderr, stdout } = spawnSync('micromamba', args, { encoding: 'utf8', timeout: 600_000 });
  return isCompose(cached) ? undefined : `docker-compose could not be installed (${lastLine(stderr || stdout)})`;
}

/** Version 2.x is too old for the fixtures. conda-forge's build calls its version `dev`. */
function isCompose(program, ...args) {
  const { status, stdout } = spawnSync(program, [...args, 'version'], { encoding: 'utf8' });
  return status === 0 && /^Docker Compose version (?!v?[12]\.)/m.test(stdout);
}

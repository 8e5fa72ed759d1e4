/** The Compose projects in test/worlds/compose, and the Docker Compose that tests compare against. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findCompose } from '../docker-compose.ts';
import type { ResolveOptions } from '../index.ts';

export interface Fixture {
  readonly name: string;
  readonly folder: string;
  readonly files: readonly string[];
  /** Pass these to `resolveProject`, with `resolver` added. Their environment locates Docker Compose. */
  readonly options: ResolveOptions & { readonly environment: NodeJS.ProcessEnv };
}

/** The content of a fixture's optional options.json. Paths are relative to its folder. */
interface FixtureOptions {
  readonly files?: readonly string[];
  readonly profiles?: readonly string[];
  readonly envFiles?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

const ROOT = fileURLToPath(new URL('../../../../..', import.meta.url));
/** Installed by scripts/compose-needs.mjs. */
const CACHED = join(ROOT, 'node_modules/.cache/docker-compose/bin/docker-compose');

/** An environment in which `resolveProject` finds Docker Compose, without other variables that could affect a project. */
export function testEnvironment(): NodeJS.ProcessEnv {
  const { PATH, HOME, DOCKER_CONFIG, PITCHPOLE_COMPOSE } = process.env;
  const cached = existsSync(CACHED) ? CACHED : undefined;
  const program = PITCHPOLE_COMPOSE && PITCHPOLE_COMPOSE !== 'built-in' ? PITCHPOLE_COMPOSE : cached;
  return { PATH, HOME, DOCKER_CONFIG, PITCHPOLE_COMPOSE: program };
}

/** For `describe.skipIf(!hasCompose('the differential tests'))`. Prints why they are skipped, or throws if they are required. */
export function hasCompose(tests: string): boolean {
  const env = testEnvironment();
  const [program, ...args] = findCompose(env) ?? [];
  // The fixtures follow the current rules. Compose 2.x rejects a few of them and resolves others differently.
  const isOld = (name: string) =>
    / v?2\./.test(spawnSync(name, [...args, 'version'], { env, encoding: 'utf8' }).stdout);
  if (program !== undefined && !isOld(program)) return true;
  const reason = 'Docker Compose 5 is not installed (`npm test -- compose` installs it if micromamba is available)';
  const { PITCHPOLE_REQUIRE_COMPOSE, PITCHPOLE_REQUIRE_CONTAINERS } = process.env;
  if (PITCHPOLE_REQUIRE_COMPOSE === '1' || PITCHPOLE_REQUIRE_CONTAINERS === '1') {
    throw new Error(`Cannot run ${tests}, and skipping is forbidden: ${reason}.`);
  }
  process.stderr.write(`Skipping ${tests}: ${reason}.\n`);
  return false;
}

export const listFixtures = (): Fixture[] =>
  readdirSync(join(ROOT, 'test/worlds/compose'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => fixture(name));

export function fixture(name: string): Fixture {
  const folder = join(ROOT, 'test/worlds/compose', name);
  const file = join(folder, 'options.json');
  const given: FixtureOptions = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const { files = ['compose.yaml'], profiles = [], envFiles = [], environment } = given;
  const absolute = (paths: readonly string[]) => paths.map((path) => join(folder, path));
  const options = { profiles, envFiles: absolute(envFiles), environment: { ...testEnvironment(), ...environment } };
  return { name, folder, files: absolute(files), options };
}

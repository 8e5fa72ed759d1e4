/** Runs a command that is full of calls of Docker, beside a running stack of the same Compose project. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testEnvironment } from '#harness/worlds/compose/resolve/testing/fixtures';
import { provideImages } from '../../examples/images.ts';
import { root, run } from '../../testing/program.ts';

/** Returns the variables with which `docker compose` works, if Compose is only installed as a program of its own. */
function provideComposePlugin(configFolder: string): Record<string, string> {
  const { PITCHPOLE_COMPOSE: compose } = testEnvironment();
  if (compose === undefined || spawnSync('docker', ['compose', 'version']).status === 0) return {};
  mkdirSync(join(configFolder, 'cli-plugins'), { recursive: true });
  symlinkSync(compose, join(configFolder, 'cli-plugins/docker-compose'));
  return { DOCKER_CONFIG: configFolder };
}

test("a suite in a container finds its race, and no call reaches the user's stack", { timeout: 400_000 }, async () => {
  await provideImages(['node:lts-slim', 'postgres:15'], () => {});
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-suite-'));
  for (const name of ['polls', 'own-stack'])
    cpSync(join(root, 'test/applications/suites', name), folder, { recursive: true });
  rmSync(join(folder, 'compose.yaml'));
  mkdirSync(join(folder, 'uploads'));
  writeFileSync(join(folder, 'docker-compose'), '#!/bin/sh\nexec docker compose "$@"\n', { mode: 0o755 });
  const variables = {
    ...provideComposePlugin(join(folder, '.docker')),
    // Vitest sets it to `/`.
    BASE_URL: '',
    MODULES: join(root, 'node_modules'),
    COMPOSE_PROJECT_NAME: `own-stack-${process.pid}`,
    PATH: `${process.env.PATH}:${folder}`,
  };
  const docker = (line: string): string =>
    execFileSync('sh', ['-c', `docker ${line}`], {
      cwd: folder,
      env: { ...process.env, ...variables },
      encoding: 'utf8',
    }).trim();
  onTestFinished(() => {
    docker('compose -f stack.yaml --profile test down -v');
    rmSync(folder, { recursive: true });
  }, 60_000);
  docker('compose -f stack.yaml up -d files');
  const OWN_ID = docker('compose -f stack.yaml ps -q files');
  docker(`exec ${OWN_ID} sh -c 'echo mine > /data/note'`);

  const words = 'run polls/races --points 1 --compose stack.yaml --allow-suite-failure -- sh command.sh'.split(' ');
  const { code, out, err } = await run(words, folder, { ...variables, OWN_ID });

  expect(out, err).toContain('race/suite.POST /polls/:id/vote');
  expect(out).toMatch(/--point .* --compose stack.yaml --allow-suite-failure -- sh command.sh/);
  expect(code).toBe(1);
  expect(readFileSync(join(folder, 'note'), 'utf8')).toBe('1\n2\n3\n4\n5\n$5\n');
  expect(docker(`exec ${OWN_ID} cat /data/note`)).toBe('mine');
  expect(docker('compose -f stack.yaml --profile test ps -aq')).toBe(OWN_ID);
  expect(readdirSync(join(folder, 'uploads'))).toEqual([]);
  for (const list of ['ps -a', 'volume ls', 'network ls'])
    expect(docker(`${list} -q --filter name=pitchpole-$(cat run-id)`)).toBe('');
});

/** Follows "Test an application" step by step in an empty folder, and then runs the examples of its later sections. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findCompose } from '../../harness/compose/resolve/docker-compose.ts';
import { hasCompose, testEnvironment } from '../../harness/compose/resolve/testing/fixtures.ts';
import { configWithExamples, exampleNames, guide, steps } from '../examples/guide.ts';
import { provideOfficialImages } from '../examples/images.ts';
import { root } from '../testing/program.ts';

describe.skipIf(!hasCompose('the application guide'))('the application guide', () => {
  const parent = mkdtempSync(join(tmpdir(), 'pitchpole-guide-'));
  // Compose names the images after the folder.
  const project = basename(parent).toLowerCase();
  const folder = join(parent, project);
  const env: NodeJS.ProcessEnv = { ...process.env, CI: '1', NO_COLOR: '1' };

  function shell(command: string, expectedStatus = 0): string {
    const { status, stdout, stderr } = spawnSync('bash', ['-c', command], { cwd: folder, encoding: 'utf8', env });
    expect(status, `${command}\n${stdout}\n${stderr}`).toBe(expectedStatus);
    return stdout;
  }

  /** Makes `docker compose` work if Compose is installed only as a program of its own. */
  function installComposePlugin(): void {
    const [program = 'docker'] = findCompose(testEnvironment()) ?? [];
    if (program === 'docker') return;
    const settings = join(process.env.DOCKER_CONFIG ?? join(homedir(), '.docker'), 'contexts');
    env.DOCKER_CONFIG = join(parent, 'docker');
    mkdirSync(join(env.DOCKER_CONFIG, 'cli-plugins'), { recursive: true });
    if (existsSync(settings)) cpSync(settings, join(env.DOCKER_CONFIG, 'contexts'), { recursive: true });
    const path = execFileSync('sh', ['-c', 'command -v "$0"', program], { encoding: 'utf8' }).trim();
    symlinkSync(path, join(env.DOCKER_CONFIG, 'cli-plugins/docker-compose'));
  }

  beforeAll(async () => {
    await provideOfficialImages('shop');
    mkdirSync(folder);
    installComposePlugin();
    execFileSync('npm', ['pack', '--ignore-scripts', '--pack-destination', parent], { cwd: root, stdio: 'ignore' });
  }, 600_000);

  afterAll(() => {
    rmSync(parent, { recursive: true, force: true });
    spawnSync('docker', ['rmi', ...['api', 'worker', 'migrate'].map((service) => `${project}-${service}`)]);
  });

  it('finds the double charge, and passes once it is fixed', { timeout: 1_200_000 }, () => {
    const findsTheBug = 'BUG=idempotency npx pitchpole run shop/actions-none';
    const outputs = new Map<string, string>();
    for (const step of steps) {
      if (step.kind === 'create') writeFileSync(join(folder, step.path), step.text);
      else if (step.kind === 'change') execFileSync('patch', ['-p1'], { cwd: folder, input: step.text });
      else outputs.set(step.text, shell(step.text, step.text === findsTheBug ? 1 : 0));
    }
    expect(outputs.get('npx pitchpole run shop/none')).toMatch(/shop\/none +PASS \(no violation\)/);
    const failure = /shop\/actions-none +FAIL \(violation\).*Duplicate effect: order-\d+ is in `\w+` \d times/s;
    expect(guide).toMatch(failure);
    expect(outputs.get(findsTheBug)).toMatch(failure);
    expect(
      outputs.get('BUG=idempotency npx pitchpole run --build')?.match(/shop\/\S+ +PASS \(no violation\)/g),
    ).toHaveLength(10);
  });

  // The shop has no leader, so that example is only type-checked.
  it.each(exampleNames.filter((name) => !name.startsWith('inspect')))('the example %s passes on the shop', (name) => {
    writeFileSync(join(folder, 'pitchpole.config.ts'), configWithExamples);
    const filter = name.startsWith('faults') ? name : `${name}/kill`;
    expect(shell(`npx pitchpole run ${filter} --fail-on unknown`)).toContain('PASS (no violation)');
  });
});

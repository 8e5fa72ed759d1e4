/** Follows "Test an application" word for word, as a user on the newest Docker Engine. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test, vi } from 'vitest';
import { testEnvironment } from '#harness/worlds/compose/resolve/testing/fixtures';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage } from '#harness/worlds/docker/images/images';
import { system as postgres } from '#targets/systems/postgres/cluster';
import { system as redis } from '#targets/systems/redis/server';
import { steps } from '../../examples/guide.ts';
import { provideOfficialImages } from '../../examples/images.ts';
import { startDocker } from './engines.ts';
import { useMachine } from './machine.ts';

const packages = [postgres, redis].flatMap(({ image }) => image?.packages ?? []);
const { home, shell, socket } = useMachine(startDocker, packages);
const folder = 'shop';
const timeout = 1_500_000;

beforeAll(async () => {
  // The sandbox's registry has only Node.js. The shop's other images are stand-ins that are built on it.
  vi.stubEnv('DOCKER_HOST', `unix://${socket()}`);
  vi.stubEnv('PITCHPOLE_OFFLINE', '1');
  await baseImage({ engine: connectEngine(), offline: false });
  await provideOfficialImages('shop');
  await shell(`mkdir -p ${folder} .docker/cli-plugins`, { folder: '.' });
  const { PITCHPOLE_COMPOSE: compose } = testEnvironment();
  if (compose !== undefined) cpSync(compose, join(home(), '.docker/cli-plugins/docker-compose'), { dereference: true });
}, timeout);

test('the guide finds the double charge, and passes once it is fixed', { timeout }, async () => {
  const cwd = join(home(), folder);
  const findsTheBug = 'BUG=idempotency npx pitchpole run shop/actions-none';
  const outputs = new Map<string, string>();
  await shell('npm install --save-dev ../pitchpole-*.tgz', { folder });
  for (const step of steps) {
    const { text } = step;
    if (step.kind === 'create') writeFileSync(join(cwd, step.path), text);
    else if (step.kind === 'change') await execa('patch', ['-p1'], { cwd, input: text });
    else outputs.set(text, (await shell(text, { folder, exitCode: text === findsTheBug ? 1 : 0 })).stdout);
  }
  expect(outputs.get(findsTheBug)).toContain('Duplicate effect');
  const last = outputs.get('BUG=idempotency npx pitchpole run');
  expect(last).toMatch(/shop\/actions-partition +PASS \(no violation\)/);
  expect(last).not.toContain('INCONCLUSIVE');
});

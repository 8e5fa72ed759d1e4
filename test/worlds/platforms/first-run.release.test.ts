/** What a new user does first, on today's Docker Engine with a registry. */
import Docker from 'dockerode';
import { expect, test } from 'vitest';
import { useMachine } from './machine.ts';

const { doctor, shell, socket } = useMachine();

test('the user is not root, and has Node.js 26', async () => {
  expect((await shell('id -un; node --version')).stdout).toMatch(/^nobody\nv26\./);
});

test('doctor builds the base image from the registry, and passes', async () => {
  const findings = await doctor();
  console.log(findings.engine?.means);
  expect(findings).toMatchObject({ cut: { ok: true }, power: { ok: true } });
  const image = new Docker({ socketPath: socket() }).getImage(findings['base image']?.means ?? '');
  expect(JSON.stringify(await image.history())).toContain('apt-get install');
});

test.each([
  ['buggy', 'PASS (reproduced)'],
  ['fixed', 'PASS (no violation)'],
])('the %s variant of a split brain gives %s', async (variant, outcome) => {
  const { stdout } = await shell(`npx pitchpole replay consensus/split-brain -w docker --seed 1 --variant ${variant}`);
  expect(stdout).toContain(outcome);
});

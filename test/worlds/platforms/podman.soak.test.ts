/** Podman as root, through its Docker-compatible socket. */
import { expect, test } from 'vitest';
import { startPodman } from './engines.ts';
import { useMachine } from './machine.ts';

const { doctor, shell } = useMachine(startPodman);

test('doctor passes, and names the engine', async () => {
  expect(await doctor()).toMatchObject({ engine: { means: expect.stringMatching(/^Podman 5/) }, cut: { ok: true } });
});

test('every flaw of a split brain is reproduced', { timeout: 1_500_000 }, async () => {
  const { stdout } = await shell('npx pitchpole run consensus/split-brain -w docker');
  expect(stdout).toMatch(/consensus\/split-brain +PASS \(reproduced\)/);
});

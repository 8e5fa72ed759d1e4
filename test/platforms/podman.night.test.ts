/** Podman as root, through its Docker-compatible socket. */
import { expect, test } from 'vitest';
import { startPodman } from './engines.ts';
import { useMachine } from './machine.ts';

const { doctor, expectSplitBrain } = useMachine(startPodman);

test('doctor passes, and names the engine', async () => {
  expect(await doctor()).toMatchObject({ engine: { means: expect.stringMatching(/^Podman 5/) }, cut: { ok: true } });
});

test('a split brain is reproduced, and the fixed variant passes', () => expectSplitBrain());

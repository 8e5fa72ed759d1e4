import { expect, test, vi } from 'vitest';
import { defineService, keyValue } from '#api/index';
import { runCli } from '#cli/testing/run-cli';
import { folderWith } from '#targets/systems/testing/run-configuration';
import { buildRegistry } from '../build-registry.ts';
import type { Project } from '../lookup.ts';

vi.mock('../lookup.ts', async (original) => ({
  ...(await original()),
  openProject: async (): Promise<Project> => ({ registry: buildRegistry(config, {}), url: '', config }),
}));

const store = defineService({
  name: 'store',
  container: () => ({ image: 'store:1', ports: [8080] }),
  implements: keyValue({
    survives: 'kill',
    client: { write: ({ key, text, put }) => put(`/${key}`, text), read: ({ key, get }) => get(`/${key}`) },
  }),
});
const config = { targets: [store] };

test('--shrink-for on containers is refused for the world, and not for the pattern', async () => {
  const command = 'run store/generated -w docker --search 15s --shrink-for 0';
  const { code, err } = await runCli(folderWith({}), command.split(' '));
  expect(code).toBe(64);
  expect(err).toContain('--shrink-for is for the simulator only');
});

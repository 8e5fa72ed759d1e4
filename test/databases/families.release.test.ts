import { describe, expect, test } from 'vitest';
import { run } from '../testing/program.ts';
import { folderOf, runStack, type Stack, safe, stacks, topologies } from './stacks.ts';

const timeout = 20 * 60_000;

describe.each(Object.keys(stacks) as (keyof typeof stacks)[])('%s', (family) => {
  const { fails, password = 'no password' }: Stack = stacks[family];

  test.each(['docker', 'sim'])(
    'the unsafe stack fails with -w %s, and names the setting',
    { timeout },
    async (world) => {
      const words = world === 'sim' ? [...Object.keys(fails), '-w', 'sim', '--seeds', '1'] : [];
      const { code, settings, everything } = await runStack(await folderOf(family), words);
      expect(code).toBe(1);
      for (const [id, setting] of Object.entries(fails)) expect(settings[id]).toContain(setting);
      expect(everything).not.toContain(password);
    },
  );

  test('the stack that follows the advice passes', { timeout }, async () => {
    const { code, out } = await runStack(await folderOf(family), safe);
    expect(code, out).toBe(0);
  });
});

test.each(Object.keys(topologies) as (keyof typeof topologies)[])('%s is found as it is', { timeout }, async (name) => {
  const { code, err } = await run(['run', '--list'], await folderOf(name));
  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining(topologies[name].says) });
});

import { describe, expect, test } from 'vitest';
import { folderOf, runStack, type Stack, safe, stacks } from './stacks.ts';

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

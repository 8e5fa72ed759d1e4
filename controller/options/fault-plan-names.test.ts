import { expect, it } from 'vitest';
import '../../targets/catalogue.ts';
import { runCli } from '../../cli/testing/run-cli.ts';
import { folderWith } from '../../targets/systems/testing/run-configuration.ts';

it.each(['run', 'replay', 'crash'])('%s refuses an unknown option in a fault plan', async (command) => {
  const plan = [{ nemesis: 'kill', first: '1s', lasts: '1s', options: { taget: 'all' } }];
  const folder = folderWith({});
  const words = [command, 'consensus/split-brain', '--seed', '1', '--fault-plan', JSON.stringify(plan)];
  expect(await runCli(folder, words)).toMatchObject({ code: 64, err: expect.stringContaining('`taget`') });
});

import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import type { Finding } from '../targets/catalogue/results.ts';
import { seedReplay, storedReplay } from './replay-command.ts';

const finding = (more: Partial<Finding>) =>
  ({ world: 'docker', folder: '/ci/shop', config: '/ci/shop/pitchpole.config.ts', ...more }) as Finding;
const replayOf = (more: Partial<Finding>) => seedReplay(finding(more), { pattern: 'shop/kill' }, 1);
const paste = (shell: string, command: string) =>
  spawnSync(shell, ['-c', command.replace(/npx pitchpole.*/, 'printenv VALUE')], { cwd: '/', encoding: 'utf8' });

test('a replay command has relative paths, the images and the variables', () => {
  const run = { flags: ['--image', 'api=shop:rc1', '--rate', '5'], provenance: { variables: { BUG: 'cache' } } };
  expect(replayOf(run)).toBe(
    'BUG=cache npx pitchpole replay shop/kill --config pitchpole.config.ts --seed 0x00000001 -w docker --image api=shop:rc1 --rate 5',
  );
  expect(storedReplay('/ci/report/a b.jsonl', finding(run))).toBe(
    "BUG=cache npx pitchpole replay '../report/a b.jsonl' --config pitchpole.config.ts --image api=shop:rc1",
  );
  expect(replayOf({ provenance: { variables: { DATA: '/ci/shop/my data', B: '/ci/shop2' } } })).toMatch(
    /^DATA="\$PWD"'\/my data' B=\/ci\/shop2 npx/,
  );
});

test.each(['', 'a b', `it's "$(id)" \`id\` \\n !x *`, '~/x', "-a\n\tb%s\\'\x1b[1m é\u202e", 'end\n'])(
  'the value %j reaches the command unchanged',
  (VALUE) => {
    const command = replayOf({ provenance: { variables: { VALUE } } });
    expect(command).not.toMatch(/\p{C}/u);
    for (const shell of VALUE.endsWith('\n') ? ['bash'] : ['sh', 'bash']) {
      expect(paste(shell, command).stdout).toBe(`${VALUE}\n`);
    }
  },
);

test('the shell asks for a secret that is not set', () => {
  const command = replayOf({ provenance: { secrets: ['VALUE'] } });
  expect(paste('sh', command)).toMatchObject({ stdout: '', stderr: expect.stringContaining('VALUE') });
  expect(paste('sh', `VALUE='a b'; ${command}`).stdout).toBe('a b\n');
});

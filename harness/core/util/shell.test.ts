import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { configFlags, shellWord } from './shell.ts';

const texts = [
  'plain-word_1.ts',
  '/with a space',
  `it's "quoted"`,
  '$HOME `id` \\ !',
  '',
  '=ls',
  '*',
  '~',
  '{"a":[1,2]}',
];

it('quoted words survive a shell, and plain words are not quoted', () => {
  const printed = execFileSync('sh', ['-c', `printf '%s\\n' ${texts.map(shellWord).join(' ')}`], { encoding: 'utf8' });
  expect(printed.split('\n').slice(0, -1)).toEqual(texts);
  expect(shellWord('consensus/split-brain')).toBe('consensus/split-brain');
});

it('--config is printed only if there is a config file', () => {
  expect([configFlags(undefined), configFlags('/a b/c.ts')]).toEqual([[], ['--config', "'/a b/c.ts'"]]);
});

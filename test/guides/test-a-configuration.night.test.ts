/** Follows docs/guides/test-a-configuration.md, and compares each command's output with the lines that the guide shows. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCli } from '../../cli/testing/run-cli.ts';
import { folderWith } from '../../targets/systems/testing/run-configuration.ts';
import { stepsOf } from '../testing/page.ts';
import { root } from '../testing/program.ts';

const page = 'test-a-configuration.md';
const shown = [...readFileSync(join(root, 'docs/guides', page), 'utf8').matchAll(/^```text\n(.*?)^```$/gms)];

/** The counts differ from run to run, but not whether they are zero. */
const comparableLines = (text: string): string[] =>
  text.split('\n').map((line) => line.replace(/[1-9][\d,]* of /, 'some of ').replace(/ of [\d,]+ /, ' of all '));

it('takes a redis.conf from a refusal through a lost write to a pass', async () => {
  const folder = folderWith({});
  const codes: number[] = [];
  for (const step of stepsOf(page)) {
    if (step.kind === 'command') {
      const { code, out } = await runCli(folder, step.text.split(' ').slice(2));
      const expected = comparableLines(shown[codes.length]?.[1] ?? 'the guide shows no output');
      expect(comparableLines(out), out).toEqual(expect.arrayContaining(expected));
      codes.push(code);
      continue;
    }
    const file = join(folder, step.path);
    const [, from = '', to = ''] = /^-(.*)\n\+(.*)$/m.exec(step.text) ?? [];
    writeFileSync(file, step.kind === 'create' ? step.text : readFileSync(file, 'utf8').replace(from, to));
  }
  expect(codes).toEqual([1, 1, 0]);
});

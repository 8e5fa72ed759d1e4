import { expect, test } from 'vitest';
import { examplesOf } from '../../testing/page.ts';
import { follow } from './follow.ts';
import { linkPackage } from './project.ts';

const outputs = follow('test-a-configuration.md', linkPackage);

/** The counts differ from run to run, but not whether they are zero. */
const comparableLines = (text: string): string[] =>
  text.split('\n').map((line) => line.replace(/[1-9][\d,]* of /, 'some of ').replace(/ of [\d,]+ /, ' of all '));

test('each command prints the lines that the guide shows', () => {
  const shown = examplesOf('test-a-configuration.md', 'text');
  expect(outputs.map(comparableLines)).toEqual(shown.map((text) => expect.arrayContaining(comparableLines(text))));
});

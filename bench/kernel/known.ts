/**
 * Reads `known/SUITE.txt`, which lists the tests that fail in the simulator without a noted gap. A line that is not
 * indented is a reason. The indented lines after it name tests, and `*` stands for any text.
 */
import { existsSync, readFileSync } from 'node:fs';

/** Returns a function that finds the reason for a test. */
export function readKnown(suite: string): (test: string) => string | undefined {
  const file = new URL(`./known/${suite.replace('/', '-')}.txt`, import.meta.url);
  const entries: { pattern: RegExp; reason: string | undefined }[] = [];
  let reason: string | undefined;
  for (const line of existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []) {
    if (/^\S/.test(line)) reason = line;
    else if (line.trim() !== '') entries.push({ pattern: patternOf(line.trim()), reason });
  }
  return (test) => entries.find(({ pattern }) => pattern.test(test))?.reason;
}

const patternOf = (name: string): RegExp => new RegExp(`^${name.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`);

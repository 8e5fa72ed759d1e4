/** `npm ci` warns about each package whose `engines` exclude the running Node.js. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';

const require = createRequire(import.meta.url);
const semver: { satisfies(version: string, range: string): boolean } = require('semver');
const lock: { packages: Record<string, { engines?: { node?: string } }> } = require('../../package-lock.json');

test('every locked package supports the oldest Node.js that the README names', () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const oldest = `${/Node\.js (\d+) or later/.exec(readme)?.[1]}.0.0`;
  const ranges = Object.entries(lock.packages).map(([path, { engines }]) => ({ path, range: engines?.node ?? '*' }));
  expect(ranges.filter(({ range }) => !semver.satisfies(oldest, range))).toEqual([]);
});

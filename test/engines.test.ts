/** `npm ci` warns about each package whose `engines` exclude the running Node.js. */
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';

const require = createRequire(import.meta.url);
const semver: {
  minVersion(range: string): { version: string };
  satisfies(version: string, range: string): boolean;
} = require('semver');
const manifest: { engines: { node: string } } = require('../package.json');
const lock: { packages: Record<string, { engines?: { node?: string } }> } = require('../package-lock.json');

test('every locked package supports the oldest Node.js that pitchpole supports', () => {
  const oldest = semver.minVersion(manifest.engines.node).version;
  const ranges = Object.entries(lock.packages).map(([path, { engines }]) => ({ path, range: engines?.node ?? '*' }));
  expect(ranges.filter(({ range }) => !semver.satisfies(oldest, range))).toEqual([]);
});

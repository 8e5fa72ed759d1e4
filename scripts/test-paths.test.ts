import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { root } from '../test/testing/program.ts';

const { testsUnder } = await import(join(root, 'scripts/test-paths.mjs'));

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-paths-'));
afterAll(() => rmSync(folder, { recursive: true }));
const files = [
  'a/code.ts',
  'a/code.test.ts',
  'a/deep/cli.e2e.test.ts',
  'a/deep/net.docker.test.ts',
  'a/deep/long.release.test.ts',
  'a/node_modules/other/other.test.ts',
  'ab/other.test.ts',
];
for (const file of files) {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), '');
}

test('a folder stands for its tests of each kind, and each is taken once', () => {
  expect(testsUnder(['a', 'a/code.test.ts'], folder)).toEqual({
    unit: [join(folder, 'a/code.test.ts')],
    e2e: [join(folder, 'a/deep/cli.e2e.test.ts')],
    docker: [join(folder, 'a/deep/net.docker.test.ts')],
    slow: [join(folder, 'a/deep/long.release.test.ts')],
  });
});

test.each([
  ['missing', /neither a stage nor a path/],
  ['a/code.ts', /npm run check -- a\/code\.ts/],
  ['a/deep/long.release.test.ts', /vitest\.release\.config\.ts/],
])('%s is refused, even beside a path with tests', (path, message) => {
  expect(() => testsUnder(['ab', path], folder)).toThrow(message);
});

test.each([
  [['unt'], /neither a stage nor a path.*Stages: build, /s],
  [['unit', 'scripts/check'], /stages or paths, not both/],
  [['--watch'], /Unknown option `--watch`/],
])('npm test refuses %j', (words, message) => {
  const env = { ...process.env, INIT_CWD: root };
  const { status, stderr } = spawnSync(process.execPath, [join(root, 'scripts/test.mjs'), ...words], { env });
  expect([status, String(stderr)]).toEqual([64, expect.stringMatching(message)]);
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { composeFile } from './compose-file.ts';
import { type ComposeFiles, findComposeFiles } from './find-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, 'ci'));
for (const [name, text] of Object.entries({
  '.env': 'COMPOSE_FILE=ci/test.yaml\nTEST_TAG=outer\n',
  'ci/.env': 'TEST_IMAGE=test\nTEST_TAG=inner\n',
  'ci/test.yaml': 'services: { api: { image: "$TEST_IMAGE:$TEST_TAG" } }',
  'compose.yaml': 'services: { api: { image: plain } }',
  'compose.override.yaml': 'services: { api: { image: override } }',
}))
  writeFileSync(join(folder, name), text);

test.each([
  [{}, 'test:outer'],
  [{ COMPOSE_DISABLE_ENV_FILE: '1' }, 'override'],
  [{ COMPOSE_FILE: 'compose.yaml' }, 'plain'],
  [{ COMPOSE_FILE: 'compose.yaml,compose.override.yaml', COMPOSE_PATH_SEPARATOR: ',' }, 'override'],
])('with %j, the image is %s', (environment, image) => {
  const { files, ...options } = findComposeFiles(folder, environment) as ComposeFiles;
  expect(composeFile(files, options).describe().api?.image).toBe(image);
});

test('a missing file is blamed on the variable', () => {
  expect(() => findComposeFiles(folder, { COMPOSE_FILE: 'absent.yaml' })).toThrow('COMPOSE_FILE names');
});

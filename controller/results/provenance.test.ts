import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { assignments } from '../../harness/core/util/shell.ts';
import type { Project } from '../lookup.ts';
import { describeProvenance, differences, provenanceOf } from './provenance.ts';

const image = (name: string, digit: string, ...containers: string[]) => ({
  name,
  id: `sha256:${digit.repeat(64)}`,
  containers,
});
const recorded = {
  images: [image('shop:rc1', 'a', 'api', 'worker'), image('postgres', 'b', 'db')],
  variables: { BUG: 'idempotency' },
  secrets: ['DB_PASSWORD'],
};

test('a replay names each image and variable that differs from the recorded run', () => {
  expect(differences(recorded, recorded)).toEqual([]);
  const now = { images: [image('shop:rc1', 'c', 'api', 'worker'), image('pg', 'b', 'db')], variables: { MODE: 'a b' } };
  expect(differences(recorded, now)).toEqual([
    'the image of api, worker is shop:rc1 (cccccccccccc), but was shop:rc1 (aaaaaaaaaaaa)',
    'BUG is not set, but was idempotency',
    'DB_PASSWORD is not set, but was set',
    "MODE is 'a b', but was not set",
  ]);
  expect(differences({}, now)).toEqual([]);
});

test('the report names the images with their IDs, and the variables', () => {
  expect(describeProvenance([recorded, undefined, recorded])).toEqual({
    'image shop:rc1': `sha256:${'a'.repeat(64)} (api, worker)`,
    'image postgres': `sha256:${'b'.repeat(64)} (db)`,
    variables: 'BUG=idempotency',
    'secrets (not recorded)': 'DB_PASSWORD',
  });
});

test('a mount shows its contents before and after an upgrade', () => {
  const mounts = [image('/app', 'a', 'n1'), image('/app', 'b', 'n1 after upgrade')];
  expect(describeProvenance([{ linux: { mounts, cpuFeatures: '' } }])['mount /app']).toBe(
    `sha256:${'a'.repeat(64)} (n1); sha256:${'b'.repeat(64)} (n1 after upgrade)`,
  );
});

function setVariables(variables: Record<string, string>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test('only a switch or a public variable has its value in a replay command', () => {
  const variables = {
    LOGIN: 'scott/tiger',
    WORD: 'swordfish',
    CODE: '4711',
    FIXED: '1',
    MODE: 'strict',
    SORT_KEY: 'id',
  };
  setVariables(variables);
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-variables-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const configFile = join(folder, 'pitchpole.config.ts');
  writeFileSync(configFile, `const { ${Object.keys(variables)} } = process.env;`);
  const config = { targets: [{ name: 'kv' }], publicVariables: ['MODE', 'SORT_KEY'] };
  const provenance = provenanceOf('kv', { config, configFile } as unknown as Project) ?? {};
  const required = ['CODE', 'LOGIN', 'WORD'].map((name) => `${name}="\${${name}:?}"`);
  expect(assignments(provenance).sort()).toEqual([...required, 'FIXED=1', 'MODE=strict', 'SORT_KEY=id'].sort());
});

test('a value that only the earlier run has recorded differs only if it has changed', () => {
  const now = { ...recorded, variables: {}, unrecorded: ['BUG'] };
  setVariables({ BUG: 'idempotency' });
  expect(differences(recorded, now)).toEqual([]);
  setVariables({ BUG: 'outbox' });
  expect(differences(recorded, now)).toEqual(['BUG is set, but was idempotency']);
});

import { expect, test } from 'vitest';
import { describeProvenance, differences } from './provenance.ts';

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

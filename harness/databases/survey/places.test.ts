import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { SystemContainer } from '../../core/model/target.ts';
import { createLocate } from './places.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
afterAll(() => rmSync(folder, { recursive: true }));

const compose = `services:
  other:
    command: --appendfsync no
  db:
    # --appendonly yes
    command: --appendfsync everysec
    environment:
      KAFKA_MIN_INSYNC_REPLICAS: 1
`;
writeFileSync(join(folder, 'compose.yaml'), compose);
writeFileSync(join(folder, 'db.conf'), 'fsync = on\r\nfsync = off\r\njournal no\r\njournal no\r\n');
const db = { origin: { service: 'db' }, mounts: [{ from: join(folder, 'db.conf'), to: '/db.conf' }] };
const locate = createLocate([join(folder, 'compose.yaml')], [db as unknown as SystemContainer], folder);

test.each([
  ['appendfsync', 'everysec', { file: 'compose.yaml', line: 6 }],
  ['min.insync.replicas', '1', { file: 'compose.yaml', line: 8 }],
  ['fsync', 'off', { file: 'db.conf', line: 2 }],
  ['journal', 'no', { file: 'db.conf', line: 4 }],
  ['appendonly', 'no', undefined],
])('the line of %s', (name, value, place) => {
  expect(locate({ name, value })).toEqual(place);
});

const overridden = (line: number) => ({ file: 'override.yaml', line });

test.each([
  ['a command in a list', 'command:\n      - --appendfsync\n      - "no"', 'appendfsync', 'no', overridden(4)],
  ['a command with the same value', 'command: --appendfsync everysec', 'appendfsync', 'everysec', overridden(3)],
  ['a command without the setting', 'command: --port 6379', 'appendfsync', 'no', undefined],
  ['a variable', 'environment: [KAFKA_MIN_INSYNC_REPLICAS=$COPIES]', 'min.insync.replicas', '1', overridden(3)],
  ['another variable', 'environment: {TZ: UTC}', 'min.insync.replicas', '1', { file: 'compose.yaml', line: 8 }],
  ['no command', 'restart: always', 'appendfsync', 'everysec', { file: 'compose.yaml', line: 6 }],
])('the line in effect, if a later file has %s', (_, entry, name, value, place) => {
  writeFileSync(join(folder, 'override.yaml'), `services:\n  db:\n    ${entry}\n`);
  const files = ['compose.yaml', 'override.yaml'].map((file) => join(folder, file));
  expect(createLocate(files, [db as unknown as SystemContainer], folder)({ name, value })).toEqual(place);
});

test('a command that another member takes from an anchor stays in effect', () => {
  const base = 'services:\n  db: &db\n    command: --appendonly no\n  db2: *db\n';
  writeFileSync(join(folder, 'base.yaml'), base);
  writeFileSync(join(folder, 'first.yaml'), 'services:\n  db:\n    command: --appendonly yes\n');
  const files = ['base.yaml', 'first.yaml'].map((file) => join(folder, file));
  const members = ['db', 'db2'].map((service) => ({ origin: { service } }) as SystemContainer);
  const place = createLocate(files, members, folder)({ name: 'appendonly', value: 'no' });
  expect(place).toEqual({ file: 'base.yaml', line: 3 });
});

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
writeFileSync(join(folder, 'db.conf'), 'fsync = on\r\nfsync = off\r\n');
const db = { origin: { service: 'db' }, mounts: [{ from: join(folder, 'db.conf'), to: '/db.conf' }] };
const locate = createLocate([join(folder, 'compose.yaml')], [db as unknown as SystemContainer], folder);

test.each([
  ['appendfsync', 'everysec', { file: 'compose.yaml', line: 6 }],
  ['min.insync.replicas', '1', { file: 'compose.yaml', line: 8 }],
  ['fsync', 'off', { file: 'db.conf', line: 2 }],
  ['appendonly', 'no', undefined],
])('the line of %s', (name, value, place) => {
  expect(locate({ name, value })).toEqual(place);
});

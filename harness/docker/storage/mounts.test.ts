import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { SystemContainer } from '../../core/model/container.ts';
import { completeMounts } from './mounts.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-mounts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const complete = (setting: Partial<SystemContainer>, imageVolumes: readonly string[] = []) =>
  completeMounts('n1', { image: 'a', ports: [], ...setting }, imageVolumes);

test('a writable mount in a config file is a copy too', () => {
  expect(complete({ mounts: [{ from: folder, to: '/out/', writable: true }] }).mounts).toEqual([
    { copy: folder, to: '/out' },
  ]);
});

test('/data is the default data folder, unless something else is mounted there', () => {
  expect(complete({}).dataFolder).toBe('/data');
  expect(complete({ mounts: [{ volume: 'shared', to: '/data' }] }).dataFolder).toBeUndefined();
});

test("with Docker's defaults, the image's volumes decide", () => {
  const pgData = '/var/lib/postgresql/data';
  expect(complete({ dockerDefaults: true }).dataFolder).toBeUndefined();
  expect(complete({ dockerDefaults: true }, [pgData]).dataFolder).toBe(pgData);
  expect(complete({ dockerDefaults: true, dataFolder: '/var/lib/postgresql' }, [pgData]).dataFolder).toBe(pgData);
  expect(complete({ dockerDefaults: true }, ['/a', '/b'])).toMatchObject({ dataFolderCandidates: ['/a', '/b'] });
  expect(complete({ dockerDefaults: true, dataFolder: '/a' }, ['/a', '/b'])).toMatchObject({
    dataFolder: '/a',
    mounts: [{ volume: 'n1.image-0', to: '/b' }],
  });
});

test('a missing path and a socket are refused', async () => {
  expect(() => complete({ mounts: [{ from: join(folder, 'nothing'), to: '/x' }] })).toThrow('does not exist');
  const socket = join(folder, 'engine.sock');
  const server = createServer().listen(socket);
  await once(server, 'listening');
  try {
    expect(() => complete({ mounts: [{ from: socket, to: '/x' }] })).toThrow('a socket or a device');
    expect(() => complete({ mounts: [{ copy: socket, to: '/x' }] })).toThrow('a socket or a device');
  } finally {
    server.close();
  }
});

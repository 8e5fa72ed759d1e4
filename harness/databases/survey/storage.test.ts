import { expect, test } from 'vitest';
import { storageOf } from './storage.ts';

const container = { image: 'db', ports: [], dataFolderCandidates: ['/data'] };

test.each([
  ['on the volume', '/data/db', ['/data'], { unkept: [], disk: '/data' }],
  ['beside it', '/database', ['/data'], { unkept: ['/database'], disk: '/database' }],
  ["on the image's own volume below it", '/data/db', ['/data', '/data/db'], { unkept: ['/data/db'], disk: '/data/db' }],
  ['in a folder that the server made', '/tmp/logs', ['/data'], { unkept: ['/tmp/logs'], disk: '/tmp' }],
])('data %s', (_, folder, mountPoints, expected) => {
  expect(storageOf([folder], container, { mountPoints }, ['/tmp/logs'])).toMatchObject(expected);
});

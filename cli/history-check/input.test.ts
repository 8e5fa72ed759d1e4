import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { withBytes } from './input.ts';

const text = Buffer.from('{:process 0, :type :invoke, :f :read}\n'.repeat(20_000));
const packed = gzipSync(text);

async function read(content: Buffer): Promise<Buffer> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-input-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'history'), content);
  return withBytes(join(folder, 'history'), 'history', async (bytes) => Buffer.from(bytes.subarray(0, bytes.length)));
}

it('unpacks a gzip archive on disk', async () => {
  expect((await read(packed)).equals(text)).toBe(true);
});

it.each([
  ['truncated', packed.subarray(0, -20)],
  ['followed by text', Buffer.concat([packed, Buffer.from('more')])],
  ['followed by zeros', Buffer.concat([packed, Buffer.alloc(8)])],
])('leaves an archive that is %s to the reader, which refuses it', async (_, damaged) => {
  expect((await read(damaged)).equals(damaged)).toBe(true);
});

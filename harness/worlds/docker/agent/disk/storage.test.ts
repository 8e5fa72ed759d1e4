import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAgentContext } from '../context.ts';
import { withData } from './storage.ts';

test('filling the disk of an exited process fails immediately instead of looping', () => {
  const { href } = new URL('./storage.ts', import.meta.url);
  const script = `const { fill } = await import(${JSON.stringify(href)}); await fill('/proc/4194305/root/data');`;
  // Use a child process, because a call that never returns could not be stopped in this one.
  const { signal, stderr } = spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script], {
    timeout: 20_000,
    encoding: 'utf8',
  });
  expect({ signal, stderr }).toEqual({ signal: null, stderr: expect.stringContaining('ENOENT') });
});

test('the data of a node that is down is found in its volume, if the engine reports no layers', async () => {
  // A fake host root, so that the test does not depend on a local engine or on access to process 1.
  const root = mkdtempSync(join(tmpdir(), 'pitchpole-volume-'));
  try {
    mkdirSync(join(root, 'volumes/data'), { recursive: true });
    // The response of Docker 29 with containerd's image store has no GraphDriver.
    const body = {
      Storage: { RootFS: { Snapshot: { Name: 'overlayfs' } } },
      Mounts: [
        { Type: 'bind', Source: '/volumes/data', Destination: '/host' },
        { Type: 'volume', Source: '/elsewhere', Destination: '/var' },
        { Type: 'volume', Source: '/volumes/data', Destination: '/var/lib/data' },
      ],
    };
    const journal = { active: () => new Map(), begin: () => {}, end: () => {} };
    const context = createAgentContext('r', async () => ({ status: 200, body }), journal);
    context.adopt({ n1: { container: 'c', address: '' } });
    const place = (folder: string): Promise<string> =>
      withData(
        context,
        'n1',
        undefined,
        folder,
        async (found) => found,
        () => ['/nowhere', root],
      );
    expect(await place('/var/lib/data/')).toBe(`${root}/volumes/data`);
    await expect(place('/host')).rejects.toThrow('is a folder of the host');
    await expect(place('/data')).rejects.toThrow('cannot be found while it is down');
  } finally {
    rmSync(root, { recursive: true });
  }
});

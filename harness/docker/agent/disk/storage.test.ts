import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createAgentContext } from '../context.ts';
import { withData } from './storage.ts';

test('a disk that is seen through a process which has just died is refused at once, not tried for ever', () => {
  const { href } = new URL('./storage.ts', import.meta.url);
  const script = `const { fill } = await import(${JSON.stringify(href)}); await fill('/proc/4194305/root/data');`;
  // In a process of its own: nothing in this one could end a call that never returns.
  const { signal, stderr } = spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script], {
    timeout: 20_000,
    encoding: 'utf8',
  });
  expect({ signal, stderr }).toEqual({ signal: null, stderr: expect.stringContaining('ENOENT') });
});

test('the data of a node that is down is found in its volume, where the engine tells of no layers', async () => {
  // Stands for the engine's machine: whether an engine runs here, and what its first process lets us see, must not matter.
  const root = mkdtempSync(join(tmpdir(), 'pitchpole-volume-'));
  try {
    mkdirSync(join(root, 'volumes/data'), { recursive: true });
    // As Docker 29 answers with containerd's image store: there is no GraphDriver.
    const body = {
      Storage: { RootFS: { Snapshot: { Name: 'overlayfs' } } },
      Mounts: [
        { Type: 'volume', Source: '/elsewhere', Destination: '/var' },
        { Type: 'volume', Source: '/volumes/data', Destination: '/var/lib/data' },
      ],
    };
    const journal = { standing: () => new Map(), begin: () => {}, end: () => {} };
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
    await expect(place('/data')).rejects.toThrow('cannot be found while it is down');
  } finally {
    rmSync(root, { recursive: true });
  }
});

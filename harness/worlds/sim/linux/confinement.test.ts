/** A program sees its image and its mounts, and can change nothing on this machine. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { openHost } from './host.ts';
import { hostLayer } from './image/host-layer.ts';
import { imageLayer } from './image/image-layer.ts';
import { buildCases, lacksLinux, runCase } from './testing/cases.ts';

let root: string;
let mounted: string;
let outside: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'pitchpole-confinement-'));
  [mounted, outside] = [join(root, 'mounted'), join(root, 'outside')];
  mkdirSync(mounted);
  writeFileSync(outside, 'private');
  writeFileSync(join(mounted, 'file'), 'public');
  symlinkSync(outside, join(mounted, 'absolute'));
  symlinkSync('../outside', join(mounted, 'relative'));
  return () => rmSync(root, { recursive: true });
});

const snapshot = () => [
  readdirSync(root),
  readdirSync(mounted),
  ...[outside, join(mounted, 'file')].map((file) => [readFileSync(file, 'utf8'), statSync(file).mode]),
];
const withMount = async (at: string, isReadOnly: boolean) => ({
  mounts: [{ at, layer: await hostLayer(mounted), isReadOnly }],
});
const waysOut = (at: string) => [
  outside,
  `${at}/absolute`,
  `${at}/relative`,
  `${at}/../outside`,
  `/../..${outside}`,
  `/proc/self/root${outside}`,
];

describe.skipIf(lacksLinux('the confinement of Linux programs'))('a Linux program', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test('reads its mount, and nothing beside it', async () => {
    const bed = await runCase(['read_files', '/mnt/file', ...waysOut('/mnt')], await withMount('/mnt', true));
    expect(bed.printed().slice(2)).toEqual([
      'public',
      ...waysOut('/mnt').map((path) => `${path}: No such file or directory`),
    ]);
  });

  test.each([
    ['/mnt', true, '/mnt/file: Read-only file system'],
    ['/mnt', false, '/mnt/file = 0'],
    ['/data', false, '/data/file = 0'],
  ])('changes no real file through %s (read-only: %s)', async (at, isReadOnly, result) => {
    const before = snapshot();
    const bed = await runCase(['change_files', `${at}/file`, ...waysOut(at)], await withMount(at, isReadOnly));
    expect(bed.printed()[0]).toBe(result);
    expect(snapshot()).toEqual(before);
  });

  test('is not led out by the names and links of an image', async () => {
    const before = snapshot();
    const archive = pack();
    archive.entry({ name: 'folder', type: 'symlink', linkname: root });
    archive.entry({ name: 'folder/outside' }, 'through a link');
    archive.entry({ name: 'hard', type: 'link', linkname: outside });
    archive.entry({ name: `${'../'.repeat(20)}${outside}` }, 'from the image');
    archive.finalize();
    const layer = await imageLayer(randomUUID(), (read) => read(Readable.from(archive)));
    const bed = await runCase(['read_files', '/folder/outside', '/hard'], {
      mounts: [{ at: '/', layer, isReadOnly: false }],
    });
    expect(bed.printed().slice(2)).toEqual(['from the image', '/hard: No such file or directory']);
    expect(snapshot()).toEqual(before);
  });

  test('reaches no real listener, on loopback or in its mount', async () => {
    const servers = [createServer().listen(0, '127.0.0.1'), createServer().listen(join(mounted, 'socket'))] as const;
    for (const server of servers) onTestFinished(() => void server.close());
    await Promise.all(servers.map((server) => once(server, 'listening')));
    const { port } = servers[0].address() as AddressInfo;
    const bed = await runCase(['reach', `${port}`, '/mnt/socket'], await withMount('/mnt', false));
    expect(bed.printed()).toEqual(['tcp: Connection refused', 'unix: No such file or directory']);
  });

  test("has another digest after a change to its code, but not after one to a password or a run's results", async () => {
    writeFileSync(join(mounted, 'server.py'), 'pass');
    const { digest } = await hostLayer(mounted);
    writeFileSync(join(mounted, 'file'), 'another password');
    mkdirSync(join(mounted, '.pitchpole'));
    expect((await hostLayer(mounted)).digest).toBe(digest);
    writeFileSync(join(mounted, 'server.py'), 'exit');
    expect((await hostLayer(mounted)).digest).not.toBe(digest);
  });
});

/** The parts of `/proc` that change: the folder of each process, the uptime and random IDs. */
import { basename } from 'node:path';
import type { Caller } from '../calls/call.ts';
import { type Entry, folderEntry, type Layer, layerOf, linkEntry, textEntry } from '../image/layer.ts';
import type { Process } from '../system.ts';
import { randomBytes } from '../system.ts';
import { stackSize, stackTop } from '../x86-64.ts';

/** Returns undefined for any other path. */
export function procEntry(caller: Caller, path: string): Entry | undefined {
  const { clock, random } = caller.system.machine;
  switch (path) {
    case '/proc/self':
    // Scripts reach the container's output through the descriptors of process 1.
    case '/proc/1':
      return linkEntry(`${caller.process.id}`);
    case '/proc/uptime':
      return textEntry(`${(clock.monotonic() / 1e9).toFixed(2)} 0.00\n`);
    case '/proc/sys/kernel/random/uuid':
      return textEntry(
        Buffer.from(randomBytes(random, 15))
          .toString('hex')
          .replace(/(.{8})(.{4})(.{3})(.{3})(.*)/, '$1-$2-4$3-8$4-$5\n'),
      );
    default:
      return inProcess(caller, path, (layer, inner) => layer.find(inner));
  }
}

export function procNames(caller: Caller, folder: string): readonly string[] {
  if (folder === '/proc') return ['self', 'uptime', ...caller.system.processes.keys()].map(String);
  return inProcess(caller, folder, (layer, inner) => layer.list(inner)) ?? [];
}

function inProcess<T>(caller: Caller, path: string, look: (layer: Layer, inner: string) => T): T | undefined {
  const [, id, inner = '/'] = /^\/proc\/(\d+)(\/.*)?$/.exec(path) ?? [];
  const process = caller.system.processes.get(Number(id));
  if (process === undefined) return undefined;
  // Listing the descriptors takes a turn of the kernel, which knows only those of the caller.
  const descriptors = process === caller.process && inner.startsWith('/fd') ? descriptorsOf(caller) : {};
  return look(layerOf({ ...filesOf(caller, process), ...descriptors }), inner);
}

function filesOf({ system }: Caller, process: Process): Record<string, Entry> {
  const { id, uid, gid, executable } = process;
  const name = basename(executable).slice(0, 15);
  const mountPoints = [...new Set(['/', system.options.dataFolder ?? '/'])];
  const status = {
    Name: name,
    State: 'R (running)',
    Tgid: id,
    Pid: id,
    Uid: `${uid}\t`.repeat(4),
    Gid: `${gid}\t`.repeat(4),
    VmSize: '4096 kB',
    VmRSS: '4096 kB',
    Threads: 1,
  };
  return {
    '/exe': linkEntry(executable),
    '/cwd': linkEntry(process.workingFolder.lastPath),
    '/root': linkEntry('/'),
    '/comm': textEntry(`${name}\n`),
    '/cmdline': textEntry(process.args.map((word) => `${word}\0`).join('')),
    '/cgroup': textEntry('0::/\n'),
    // glibc and Java find the first thread's stack in these two.
    '/maps': textEntry(
      `${(stackTop - stackSize).toString(16)}-${stackTop.toString(16)} rw-p 00000000 00:00 0 [stack]\n`,
    ),
    '/stat': textEntry(
      `${id} (${name}) R 1${' 0'.repeat(15)} 1 0 0 4194304 1024 0 0 0 ${stackTop - 8}${' 0'.repeat(24)}\n`,
    ),
    '/statm': textEntry('1024 1024 0 0 0 0 0\n'),
    '/status': textEntry(
      Object.entries(status)
        .map(([key, value]) => `${key}:\t${value}\n`)
        .join(''),
    ),
    '/mounts': textEntry(mountPoints.map((at, index) => `/dev/sda${index + 1} ${at} ext4 rw 0 0\n`).join('')),
    '/mountinfo': textEntry(
      mountPoints
        .map((at, index) => `${index + 1} 1 0:${index + 1} / ${at} rw - ext4 /dev/sda${index + 1} rw\n`)
        .join(''),
    ),
    '/fd': folderEntry,
  };
}

function descriptorsOf({ system: { link, files, tree } }: Caller): Record<string, Entry> {
  const { bytes } = link.perform('descriptors');
  const entries: Record<string, Entry> = {};
  for (let descriptor = 0; descriptor < bytes.length / 4; descriptor++) {
    const handle = bytes.readInt32LE(4 * descriptor);
    if (handle === 0) continue;
    const inode = handle > 0 ? files.get(handle).inode : undefined;
    const path = inode && tree.pathOf(inode);
    entries[`/fd/${descriptor}`] = path === undefined ? { mode: inode?.mode ?? -handle, descriptor } : linkEntry(path);
  }
  return entries;
}

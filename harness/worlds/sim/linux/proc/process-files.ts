/**
 * The folder of a process or a thread. Real sizes would differ between runs, so a process always has 4 MiB.
 * `cmdline` and `environ` are those of its last `exec`. A process that has exited has no folder.
 */
import { FileType, isPipe, typeOf } from '../abi.ts';
import { limitOf, ticksPerSecond } from '../calls/limits.ts';
import { type FileSystem, fileSystems } from '../files/file-systems.ts';
import { kernelInode } from '../files/inode.ts';
import { generatedEntry, linkEntry } from '../image/layer.ts';
import type { Process, System } from '../system.ts';
import { pageSize, stackTop } from '../x86-64.ts';
import { type DescriptorState, descriptorsOf, familyOf } from './kernel-state.ts';
import { networkFiles } from './network-files.ts';
import { type Children, fields, folder, lines, type ProcNode, zeros } from './node.ts';
import { describeStat, describeStatus, pages } from './status.ts';

/** By the number of the resource. */
const limitNames =
  `cpu time,seconds;file size,bytes;data size,bytes;stack size,bytes;core file size,bytes;resident set,bytes;
  processes,processes;open files,files;locked memory,bytes;address space,bytes;file locks,locks;pending signals,signals;
  msgqueue size,bytes;nice priority,;realtime priority,;realtime timeout,us`
    .split(/;\s*/)
    .map((entry) => entry.split(','));

const memoryCounters = 'Rss Pss Shared_Clean Shared_Dirty Private_Clean Private_Dirty Anonymous AnonHugePages Swap';
const ioCounters = 'rchar wchar syscr syscw read_bytes write_bytes cancelled_write_bytes';
const allIds = `${'0'.padStart(10)} ${'0'.padStart(10)} 4294967295`;

/** Without a thread, it is the folder of the whole process. */
export function processFolder(system: System, process: Process, thread?: number): ProcNode {
  const { uid, gid } = process;
  const threads = (): Children =>
    Object.fromEntries(
      familyOf(system, process).threads.map(({ id }) => [id, () => processFolder(system, process, id)]),
    );
  const files = (): Children => ({
    ...identityFiles(system, process, thread ?? process.id),
    ...memoryFiles(system, process),
    ...mountFiles(system),
    ...descriptorFolders(system, process),
    net: () => folder(() => networkFiles(system)),
    ...(thread === undefined && { task: () => folder(threads) }),
  });
  return { ...folder(files), uid, gid };
}

/** A setting that only concerns debuggers, core dumps or a host without free memory. */
const setting = (read: () => string | number) => (): ProcNode => ({
  ...lines(() => [read()])(),
  mode: FileType.file | 0o644,
  ignoresWrites: true,
});

const words = (list: readonly string[]): ProcNode => generatedEntry(() => list.map((word) => `${word}\0`).join(''));

function identityFiles(system: System, process: Process, thread: number): Children {
  const nameOf = (): string => familyOf(system, process).threads.find(({ id }) => id === thread)?.name || process.name;
  const childrenOf = (): number[] =>
    [...system.processes.values()].filter((each) => familyOf(system, each).parent === thread).map(({ id }) => id);
  const startTicks = Math.floor((process.startedAt / 1e9) * ticksPerSecond);
  return {
    exe: () => linkEntry(process.executable),
    cwd: () => linkEntry(process.workingFolder.lastPath),
    root: () => linkEntry('/'),
    comm: setting(nameOf),
    cmdline: () => words(process.args),
    auxv: () => ({ mode: FileType.file | 0o400, data: process.auxiliary }),
    environ: () => words(process.environment),
    stat: lines(() => [describeStat(system, process, thread, startTicks)]),
    status: lines(() => describeStatus(system, process, thread)),
    children: () => generatedEntry(() => childrenOf().reduce((text, id) => `${text}${id} `, '')),
    limits: lines(() => describeLimits(process)),
    io: lines(() => ioCounters.split(' ').map((name) => `${name}: 0`)),
    schedstat: lines(() => [zeros(3)]),
    wchan: () => generatedEntry(() => '0'),
    cgroup: lines(() => ['0::/']),
    cpuset: lines(() => ['/']),
    uid_map: lines(() => [allIds]),
    gid_map: lines(() => [allIds]),
    setgroups: lines(() => ['allow']),
    oom_score: lines(() => [0]),
    oom_adj: setting(() => 0),
    oom_score_adj: setting(() => 0),
    coredump_filter: setting(() => '00000033'),
  };
}

function describeLimits(process: Process): string[] {
  const row = (name: string, soft: string, hard: string, unit: string): string =>
    `${name.padEnd(25)} ${soft.padEnd(20)} ${hard.padEnd(20)} ${unit === '' ? '' : unit.padEnd(10)}`;
  const rows = limitNames.map(([name, unit = ''], resource) => {
    const limit = Buffer.from(limitOf(process, resource));
    const at = (offset: number): string => `${limit.readBigInt64LE(offset)}`.replace(/^-.*/, 'unlimited');
    return row(`Max ${name}`, at(0), at(8), unit);
  });
  return [row('Limit', 'Soft Limit', 'Hard Limit', 'Units'), ...rows];
}

/**
 * Only the host's kernel knows all mappings. These files have the shared mappings of files, and the first thread's
 * stack, which glibc and Java look for.
 */
function memoryFiles({ mappings }: System, process: Process): Children {
  const range = (start: number, size: number): string => `${start.toString(16)}-${(start + size).toString(16)}`;
  const maps = (): string[] => [
    ...mappings
      .of(process.id)
      .sort((one, other) => one.address - other.address)
      .map(({ address, size, offset, file: { inode } }) => {
        const position = offset.toString(16).padStart(8, '0');
        return `${range(address, size)} rw-s ${position} 00:00 ${inode.number} ${inode.lastPath}`;
      }),
    `${range(stackTop - process.stackSize, process.stackSize)} rw-p 00000000 00:00 0 [stack]`,
  ];
  const counters = memoryCounters.split(' ').map((name) => `${name}: 0 kB`);
  return {
    maps: lines(maps),
    smaps: lines(() => maps().flatMap((line) => [line, 'Size: 0 kB', ...counters, 'VmFlags: rd wr'])),
    smaps_rollup: lines(() => [`${range(pageSize, stackTop - pageSize)} ---p 00000000 00:00 0 [rollup]`, ...counters]),
    statm: lines(() => [`${pages} ${pages} ${zeros(5)}`]),
  };
}

function mountFiles({ options: { dataFolder = '/' } }: System): Children {
  const { root, data, proc, sys, dev } = fileSystems;
  const mounts: (FileSystem & { at: string })[] = [root, proc, sys, dev];
  if (dataFolder !== '/') mounts.push({ ...data, at: dataFolder });
  return {
    mounts: lines(() => mounts.map(({ source, at, type }) => `${source} ${at} ${type} rw 0 0`)),
    mountinfo: lines(() =>
      mounts.map(({ device, source, at, type }) => `${device} 1 0:${device} / ${at} rw - ${type} ${source} rw`),
    ),
    mountstats: lines(() =>
      mounts.map(({ source, at, type }) => `device ${source} mounted on ${at} with fstype ${type}`),
    ),
  };
}

function descriptorFolders(system: System, process: Process): Children {
  const each = (make: (descriptor: DescriptorState) => ProcNode) => (): ProcNode =>
    folder(() => Object.fromEntries(descriptorsOf(system, process).map((state) => [state.number, () => make(state)])));
  return {
    fd: each((state) => descriptorLink(system, process, state)),
    fdinfo: each(({ handle, flags }) => {
      const pos = handle > 0 ? system.files.get(handle).position : 0;
      return lines(() => fields({ pos, flags: `0${flags.toString(8)}`, mnt_id: 1 }))();
    }),
  };
}

function descriptorLink(
  { files, tree }: System,
  process: Process,
  { handle, number, name }: DescriptorState,
): ProcNode {
  if (handle > 0) {
    const { inode } = files.get(handle);
    const path = tree.visiblePathOf(inode);
    if (path !== undefined) return linkEntry(path);
    return { ...linkEntry(`${inode.lastPath.replace('//', '/')} (deleted)`), referent: inode };
  }
  const referent = kernelInode(handle, { process: process.id, number });
  if (typeOf(referent) === FileType.device) return linkEntry('/dev/null');
  const target = name === '' ? `${isPipe(referent) ? 'pipe' : 'socket'}:[${referent.number}]` : `anon_inode:[${name}]`;
  return { ...linkEntry(target), referent };
}

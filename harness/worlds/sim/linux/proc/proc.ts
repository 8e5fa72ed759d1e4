/** Finds the files of `/proc` that change. The others are in `../image/system-files.ts`. */
import { createHash } from 'node:crypto';
import type { Caller } from '../calls/call.ts';
import { ticksPerSecond } from '../calls/limits.ts';
import { Inode } from '../files/inode.ts';
import { linkEntry } from '../image/layer.ts';
import { randomBytes, type System } from '../system.ts';
import { familyOf, initOf } from './kernel-state.ts';
import { type Children, folder, lines, type ProcNode, zeros } from './node.ts';
import { processFolder } from './process-files.ts';

const randomFolder = '/proc/sys/kernel/random';
/** Between the inodes of the tree and those of the kernel. */
const firstNumber = 2 ** 29;

/** Returns undefined for any other path. */
export function procInode(caller: Caller, path: string): Inode | undefined {
  const node = nodeAt(caller, path);
  if (node === undefined || path === randomFolder) return undefined;
  const inode = new Inode(firstNumber + (digestOf(path).readUInt32LE() % firstNumber), path, node);
  inode.referent = node.referent;
  return inode;
}

export const procNames = (caller: Caller, path: string): readonly string[] =>
  Object.keys(nodeAt(caller, path)?.children?.() ?? {});

function nodeAt(caller: Caller, path: string): ProcNode | undefined {
  const start = path.startsWith(randomFolder) ? randomFolder : '/proc';
  if (!`${path}/`.startsWith(`${start}/`)) return undefined;
  const names = path.slice(start.length).split('/').slice(1);
  let node: ProcNode | undefined = folder(() =>
    start === randomFolder ? randomFiles(caller.system) : { ...ownThread(caller, names[0]), ...topFiles(caller) },
  );
  for (const name of names) {
    const children: Children = node?.children?.() ?? {};
    node = Object.hasOwn(children, name) ? children[name]?.() : undefined;
  }
  return node;
}

function topFiles({ system, process, thread = process.id }: Caller): Children {
  const processes = [initOf(system), ...system.processes.values()];
  const uptime = (): string => (system.machine.clock.monotonic() / 1e9).toFixed(2);
  return {
    ...Object.fromEntries(processes.map((each) => [each.id, () => processFolder(system, each)])),
    self: () => linkEntry(`${process.id}`),
    'thread-self': () => linkEntry(`${process.id}/task/${thread}`),
    uptime: lines(() => [`${uptime()} 0.00`]),
    stat: lines(() => describeMachine(system)),
  };
}

/** A thread has a folder that is not listed. Only those of the caller's process are found. */
function ownThread({ system, process }: Caller, name: string | undefined): Children {
  const id = Number(name);
  if (!(id > process.id) || system.processes.has(id)) return {};
  const exists = familyOf(system, process).threads.some((thread) => thread.id === id);
  return exists ? { [id]: () => processFolder(system, process, id) } : {};
}

/** Code takes no time, so the processors are always idle. */
function describeMachine({ machine: { clock }, tree, cpus, processes }: System): string[] {
  const idle = Math.floor((clock.monotonic() / 1e9) * ticksPerSecond);
  return [
    `cpu  0 0 0 ${idle * cpus} ${zeros(6)}`,
    ...Array.from({ length: cpus }, (_, cpu) => `cpu${cpu} 0 0 0 ${idle} ${zeros(6)}`),
    'intr 0',
    'ctxt 0',
    `btime ${(tree.now() - BigInt(Math.round(clock.monotonic()))) / 1_000_000_000n}`,
    `processes ${processes.size}`,
    'procs_running 1',
    'procs_blocked 0',
    `softirq ${zeros(11)}`,
  ];
}

const randomFiles = ({ machine }: System): Children => ({
  uuid: lines(() => [uuidOf(randomBytes(machine.random, 15))]),
  boot_id: lines(() => [uuidOf(digestOf(`${machine.id} ${machine.disk.losses()}`).subarray(0, 15))]),
});

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

const uuidOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('hex')
    .replace(/(.{8})(.{4})(.{3})(.{3})(.*)/, '$1-$2-4$3-8$4-$5');

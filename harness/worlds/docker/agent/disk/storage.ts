/**
 * Operations on a node's durable data. While the node runs, the data is reached through `/proc/PID/root`. While it is
 * down, it is reached through its dedicated disk, its volume or its container's writable layer.
 *
 * A disk is filled with one large hidden file. It is made read-only through a second mount, because the flag has to
 * apply to the file system and not to one mount point.
 */

import { randomInt } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sumBy } from 'es-toolkit';
import { execa } from 'execa';
import type { Corruption } from '#harness/core/faults/cluster';
import { drawUsedBytes } from '#harness/core/faults/used-bytes';
import { formatCount } from '#harness/core/measure/format';
import type { Evidence, NodeId } from '#harness/core/model/types';
import { originalName } from '#harness/core/util/file-names';
import { createRandom } from '#harness/core/util/random';
import type { AgentContext } from '../context.ts';
import { reason } from '../tool-errors.ts';
import { canary, loopDevicesOf } from './power.ts';

const ballast = '.pitchpole-ballast';
/** The agent's own mount point for disks. */
const mountPoint = '/disk';

/** Runs `action` on the node's data folder. `pid` is the node's main process, or undefined if it is down. */
export async function withData<T>(
  context: AgentContext,
  node: NodeId,
  pid: number | undefined,
  folder: string,
  action: (dataPath: string) => Promise<T>,
  roots = engineRoots,
): Promise<T> {
  if (pid !== undefined) return action(`/proc/${pid}/root${folder}`);
  const device = deviceOf(context, node);
  if (device !== undefined) return withMount(device, action);
  const { body } = await context.call('GET', `/containers/${context.locationOf(node).container}/json`);
  const { GraphDriver, Mounts = [] } = body as {
    GraphDriver?: { Data?: { UpperDir?: string } };
    Mounts?: { Destination: string; Source: string; Type?: string }[];
  };
  const mount = Mounts.find(({ Destination }) => resolve(Destination) === resolve(folder));
  // It is read-only in the container, but not for the agent.
  if (mount?.Type === 'bind') throw new Error(`the data folder of ${node} is a folder of the host`);
  const upper = GraphDriver?.Data?.UpperDir;
  const dataPath = mount?.Source ?? (upper === undefined ? undefined : `${upper}${folder}`);
  const visibleRoot = dataPath === undefined ? undefined : roots().find((root) => existsSync(`${root}${dataPath}`));
  if (visibleRoot === undefined) throw new Error(`the data of ${node} cannot be found while it is down`);
  return action(`${visibleRoot}${dataPath}`);
}

/** Paths to the host's root file system: through process 1, which may be inaccessible, or through the engine. */
export function engineRoots(): string[] {
  const engines = readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && /^(dockerd|containerd)\n/.test(readFileSync(`/proc/${pid}/comm`, 'utf8'));
    } catch {
      return false;
    }
  });
  return ['1', ...engines].map((pid) => `/proc/${pid}/root`);
}

/** The loop device of the node's dedicated disk, if it has one. */
export const deviceOf = (context: AgentContext, node: NodeId): string | undefined => {
  const disk = context.leases('disk').find((lease) => lease.node === node);
  return disk === undefined ? undefined : loopDevicesOf(disk.image)[0];
};

async function withMount<T>(device: string, action: (dataPath: string) => Promise<T>): Promise<T> {
  mkdirSync(mountPoint, { recursive: true });
  await execa('mount', ['-t', 'ext4', device, mountPoint]);
  try {
    return await action(mountPoint);
  } finally {
    await execa('umount', [mountPoint]);
  }
}

export async function empty(dataPath: string): Promise<Evidence> {
  const mounts = mountsBelow(dataPath);
  /** The largest subtrees that contain no other mount. */
  const removable = (folder: string): string[] =>
    readdirSync(folder)
      .map((name) => join(folder, name))
      .filter((path) => path !== join(dataPath, ballast) && !mounts.includes(path))
      .flatMap((path) => (mounts.some((mount) => mount.startsWith(`${path}/`)) ? removable(path) : [path]));
  const before = removable(dataPath);
  for (const path of before) rmSync(path, { recursive: true, force: true });
  const left = removable(dataPath).length;
  return { took: left === 0, how: `data folder emptied (entries removed: ${before.length}, remaining: ${left})` };
}

/** Other mounts inside the data folder of a running node, such as a configuration file. They are not part of its data. */
export function mountsBelow(dataPath: string): string[] {
  const [root, pid] = /^\/proc\/(\d+)\/root/.exec(dataPath) ?? [];
  if (root === undefined) return [];
  const unescaped = (path: string): string =>
    path.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
  return readFileSync(`/proc/${pid}/mountinfo`, 'utf8')
    .split('\n')
    .map((line) => `${root}${unescaped(line.split(' ')[4] ?? '')}`)
    .filter((path) => path.startsWith(`${dataPath}/`));
}

export async function damage(dataPath: string, corruption: Corruption): Promise<Evidence> {
  const relativeName = (file: string): string => file.slice(dataPath.length + 1);
  const pattern = new RegExp(corruption.file ?? '');
  const matches = (name: string): boolean => pattern.test(name) || pattern.test(originalName(basename(name)) ?? name);
  const byte = corruption.kind === 'bit-flip' ? corruption.byte : undefined;
  const files = filesIn(dataPath).filter(({ file, size }) => size > (byte ?? 0) && matches(relativeName(file)));
  const total = sumBy(files, ({ size }) => size);
  if (total === 0) return { took: false, how: 'its disk has no data to corrupt', nothingToDo: true };
  const draw = (): { file: string; size: number; offset: number } => {
    let offset = randomInt(total);
    for (const { file, size } of files) {
      if (offset < size) return { file, size, offset };
      offset -= size;
    }
    throw new Error('an offset beyond all files');
  };
  if (corruption.kind === 'truncate') {
    const { file, size } = draw();
    const left = Math.max(0, size - corruption.bytes);
    truncateSync(file, left);
    return {
      took: statSync(file).size === left,
      how: `${relativeName(file)} truncated from ${formatCount(size)} to ${formatCount(left)} bytes`,
    };
  }
  // Flipping a bit twice would undo it. Attempts are limited because the files may have fewer bits than requested.
  const flips = new Map<string, { file: string; offset: number; bit: number }>();
  const paths = files.map(({ file }) => file);
  const used =
    corruption.skipsZeros && drawUsedBytes(paths, readStart, corruption.bits, createRandom(randomInt(2 ** 32)));
  if (used) for (const offset of used.offsets) flips.set(`${offset}`, { file: used.file, offset, bit: randomInt(8) });
  for (let attempt = 0; !used && flips.size < corruption.bits && attempt < 20 * corruption.bits; attempt++) {
    const { file, offset: drawn } = draw();
    const offset = byte ?? drawn;
    const bit = randomInt(8);
    flips.set(`${file} ${offset} ${bit}`, { file, offset, bit });
  }
  for (const { file, offset, bit } of flips.values()) await flip(file, offset, bit);
  const examples = [...flips.values()].slice(0, 5).map(({ file, offset }) => `byte ${offset} of ${relativeName(file)}`);
  return { took: true, how: `${flips.size} bits flipped: ${examples.join(', ')}${flips.size > 5 ? ' …' : ''}` };
}

/** Reads at most the first 64 MiB, because a sparse file may be larger than the memory. */
function readStart(file: string): Uint8Array {
  const bytes = Buffer.alloc(Math.min(statSync(file).size, 2 ** 26));
  const descriptor = openSync(file, 'r');
  try {
    return bytes.subarray(0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}

async function flip(file: string, offset: number, bit: number): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    const byte = Buffer.alloc(1);
    await handle.read(byte, 0, 1, offset);
    byte.writeUInt8(byte.readUInt8(0) ^ (1 << bit));
    await handle.write(byte, 0, 1, offset);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

export function filesIn(dataPath: string): { file: string; size: number }[] {
  const mounts = mountsBelow(dataPath);
  return readdirSync(dataPath, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && entry.name !== canary && entry.name !== ballast)
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => !mounts.some((mount) => `${file}/`.startsWith(`${mount}/`)))
    .map((file) => ({ file, size: statSync(file).size }))
    .filter(({ size }) => size > 0);
}

/**
 * Allocates all free space, including the blocks reserved for root. The last block of an existing file may still have
 * room.
 */
export async function fill(dataPath: string): Promise<Evidence> {
  const file = join(dataPath, ballast);
  const { bfree, bsize } = statfsSync(dataPath);
  for (let chunk = 2 ** Math.ceil(Math.log2(Math.max(bsize, bfree * bsize))); chunk >= 1024;) {
    const size = existsSync(file) ? statSync(file).size : 0;
    const { failed } = await execa('fallocate', ['-o', String(size), '-l', String(chunk), file], { reject: false });
    if (failed) chunk /= 2;
  }
  const errorCode = tryWrite(dataPath);
  return { took: errorCode === 'ENOSPC', how: `a write to its disk ${describeWrite(errorCode)}` };
}

export async function drain(dataPath: string): Promise<Evidence> {
  rmSync(join(dataPath, ballast), { force: true });
  const errorCode = tryWrite(dataPath);
  return { took: errorCode !== 'ENOSPC', how: `a write to its disk ${describeWrite(errorCode)}` };
}

/** @param dataPath the data folder as the node sees it, where the result is verified */
export async function setReadOnly(
  context: AgentContext,
  node: NodeId,
  dataPath: string,
  readOnly: boolean,
): Promise<Evidence> {
  const device = deviceOf(context, node);
  if (device === undefined) throw new Error(`${node} has no dedicated disk`);
  mkdirSync(mountPoint, { recursive: true });
  const wasReadOnly = isReadOnly(dataPath);
  await execa('mount', ['-t', 'ext4', '-o', wasReadOnly ? 'ro' : 'rw', device, mountPoint]);
  try {
    await retry(() => execa('mount', ['-o', `remount,${readOnly ? 'ro' : 'rw'}`, mountPoint]));
  } finally {
    await execa('umount', [mountPoint]);
  }
  const errorCode = tryWrite(dataPath);
  return { took: (errorCode === 'EROFS') === readOnly, how: `a write to its disk ${describeWrite(errorCode)}` };
}

const isReadOnly = (dataPath: string): boolean => tryWrite(dataPath) === 'EROFS';

/** A read-only remount fails while a file is open for writing, so retry until the node is between writes. */
async function retry(attempt: () => Promise<unknown>, limitMs = 3000): Promise<void> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (performance.now() > deadline) throw new Error(reason(error));
      await sleep(10);
    }
  }
}

/** The error code of a multi-block test write, or undefined if it succeeds. */
function tryWrite(dataPath: string): string | undefined {
  const file = join(dataPath, `${canary}-trial`);
  try {
    writeFileSync(file, Buffer.alloc(16_384, 1));
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  } finally {
    try {
      rmSync(file, { force: true });
    } catch {
      // On a read-only disk the file was never created.
    }
  }
}

const describeWrite = (errorCode: string | undefined): string =>
  errorCode === undefined ? 'succeeds' : `fails with ${errorCode}`;

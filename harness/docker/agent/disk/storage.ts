/**
 * Work on a node's durable data, found through its own root (`/proc/PID/root`), or where the engine keeps it while the
 * node is down: the disk that we made for it, or the layer that its container writes to.
 *
 * A disk is filled by one large hidden file, and made read-only by way of a
 * second mount of ours, since what is read-only is the file system and not the place where somebody sees it.
 */
import { randomInt } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Corruption } from '../../../core/faults/cluster.ts';
import type { Evidence, NodeId } from '../../../core/model/types.ts';
import { nodesName } from '../../../core/util/file-names.ts';
import type { AgentContext } from '../context.ts';
import { reason } from '../tool-errors.ts';
import { canary, devicesBehind } from './power.ts';

const ballast = '.pitchpole-ballast';
/** Where we mount disks for ourselves. */
const ours = '/disk';

/** What is done with the data of a node, wherever it is now. `pid` is its first process, where it runs. */
export async function withData<T>(
  context: AgentContext,
  node: NodeId,
  pid: number | undefined,
  folder: string,
  action: (place: string) => Promise<T>,
  roots = engineRoots,
): Promise<T> {
  if (pid !== undefined) return action(`/proc/${pid}/root${folder}`);
  const device = deviceOf(context, node);
  if (device !== undefined) return mounted(device, action);
  const { body } = await context.call('GET', `/containers/${context.placeOf(node).container}/json`);
  const { GraphDriver, Mounts = [] } = body as {
    GraphDriver?: { Data?: { UpperDir?: string } };
    Mounts?: { Destination: string; Source: string }[];
  };
  const source = Mounts.find(({ Destination }) => resolve(Destination) === resolve(folder))?.Source;
  const upper = GraphDriver?.Data?.UpperDir;
  const place = source ?? (upper === undefined ? undefined : `${upper}${folder}`);
  const seen = place === undefined ? undefined : roots().find((root) => existsSync(`${root}${place}`));
  if (seen === undefined) throw new Error(`the data of ${node} cannot be found while it is down`);
  return action(`${seen}${place}`);
}

/** Where the engine's machine may be seen from: as its first process sees it, which not everybody may, or the engine. */
function engineRoots(): string[] {
  const engines = readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && /^(dockerd|containerd)\n/.test(readFileSync(`/proc/${pid}/comm`, 'utf8'));
    } catch {
      return false;
    }
  });
  return ['1', ...engines].map((pid) => `/proc/${pid}/root`);
}

const deviceOf = (context: AgentContext, node: NodeId): string | undefined => {
  const disk = context.leases('disk').find((lease) => lease.node === node);
  return disk === undefined ? undefined : devicesBehind(disk.image)[0];
};

async function mounted<T>(device: string, action: (place: string) => Promise<T>): Promise<T> {
  mkdirSync(ours, { recursive: true });
  await execa('mount', ['-t', 'ext4', device, ours]);
  try {
    return await action(ours);
  } finally {
    await execa('umount', [ours]);
  }
}

/** A disk without power stays dark until the engine has let go of it too, which it does a moment after the container's end. */
export async function onceMountable<T>(attempt: () => Promise<T>, limitMs = 5000): Promise<T> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadline) throw error;
      await sleep(20);
    }
  }
}

export async function empty(place: string): Promise<Evidence> {
  const mounts = mountsBelow(place);
  /** The largest subtrees that contain no other mount. */
  const removable = (folder: string): string[] =>
    readdirSync(folder)
      .map((name) => join(folder, name))
      .filter((path) => path !== join(place, ballast) && !mounts.includes(path))
      .flatMap((path) => (mounts.some((mount) => mount.startsWith(`${path}/`)) ? removable(path) : [path]));
  const before = removable(place);
  for (const path of before) rmSync(path, { recursive: true, force: true });
  const left = removable(place).length;
  return { took: left === 0, how: `${before.length} entries of its data folder are gone, ${left} are left` };
}

/** Other mounts inside the data folder of a running node, such as a configuration file. They are not part of its data. */
function mountsBelow(place: string): string[] {
  const [root, pid] = /^\/proc\/(\d+)\/root/.exec(place) ?? [];
  if (root === undefined) return [];
  const unescaped = (path: string): string =>
    path.replace(/\\(\d{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)));
  return readFileSync(`/proc/${pid}/mountinfo`, 'utf8')
    .split('\n')
    .map((line) => `${root}${unescaped(line.split(' ')[4] ?? '')}`)
    .filter((path) => path.startsWith(`${place}/`));
}

export async function damage(place: string, corruption: Corruption): Promise<Evidence> {
  const short = (file: string): string => file.slice(place.length + 1);
  const meant = new RegExp(corruption.file ?? '');
  const isMeant = (name: string): boolean => meant.test(name) || meant.test(nodesName(basename(name)) ?? name);
  const byte = corruption.kind === 'bit-flip' ? corruption.byte : undefined;
  const files = filesIn(place).filter(({ file, size }) => size > (byte ?? 0) && isMeant(short(file)));
  const total = files.reduce((sum, { size }) => sum + size, 0);
  if (total === 0) return { took: false, how: 'there was nothing on its disk to damage', nothingToDo: true };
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
    return { took: statSync(file).size === left, how: `${short(file)} ends after ${left} of ${size} bytes` };
  }
  // No bit twice, which would be as it was; nor for ever, where there are fewer bits than asked for.
  const flips = new Map<string, { file: string; offset: number; bit: number }>();
  for (let attempt = 0; flips.size < corruption.bits && attempt < 20 * corruption.bits; attempt++) {
    const { file, offset: drawn } = draw();
    const offset = byte ?? drawn;
    const bit = randomInt(8);
    flips.set(`${file} ${offset} ${bit}`, { file, offset, bit });
  }
  for (const { file, offset, bit } of flips.values()) await flip(file, offset, bit);
  const told = [...flips.values()].slice(0, 5).map(({ file, offset }) => `byte ${offset} of ${short(file)}`);
  return { took: true, how: `${flips.size} bits are flipped: ${told.join(', ')}${flips.size > 5 ? ' …' : ''}` };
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

export function filesIn(place: string): { file: string; size: number }[] {
  const mounts = mountsBelow(place);
  return readdirSync(place, { withFileTypes: true, recursive: true })
    .filter((entry) => entry.isFile() && entry.name !== canary && entry.name !== ballast)
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => !mounts.some((mount) => `${file}/`.startsWith(`${mount}/`)))
    .map((file) => ({ file, size: statSync(file).size }))
    .filter(({ size }) => size > 0);
}

/** Takes what room there is, also what is set aside for root; a program's last block has room still. */
export async function fill(place: string): Promise<Evidence> {
  const file = join(place, ballast);
  const { bfree, bsize } = statfsSync(place);
  for (let chunk = 2 ** Math.ceil(Math.log2(Math.max(bsize, bfree * bsize))); chunk >= 1024; ) {
    const size = existsSync(file) ? statSync(file).size : 0;
    const { failed } = await execa('fallocate', ['-o', String(size), '-l', String(chunk), file], { reject: false });
    if (failed) chunk /= 2;
  }
  const refusal = refusalOf(place);
  return { took: refusal === 'ENOSPC', how: `a write to its disk ${spell(refusal)}` };
}

export async function drain(place: string): Promise<Evidence> {
  rmSync(join(place, ballast), { force: true });
  const refusal = refusalOf(place);
  return { took: refusal !== 'ENOSPC', how: `a write to its disk ${spell(refusal)}` };
}

/** @param place where a process of the node sees it, to try there whether it took */
export async function setReadOnly(
  context: AgentContext,
  node: NodeId,
  place: string,
  readOnly: boolean,
): Promise<Evidence> {
  const device = deviceOf(context, node);
  if (device === undefined) throw new Error(`${node} has no disk of its own`);
  mkdirSync(ours, { recursive: true });
  const was = isReadOnly(place);
  await execa('mount', ['-t', 'ext4', '-o', was ? 'ro' : 'rw', device, ours]);
  try {
    await patiently(() => execa('mount', ['-o', `remount,${readOnly ? 'ro' : 'rw'}`, ours]));
  } finally {
    await execa('umount', [ours]);
  }
  const refusal = refusalOf(place);
  return { took: (refusal === 'EROFS') === readOnly, how: `a write to its disk ${spell(refusal)}` };
}

const isReadOnly = (place: string): boolean => refusalOf(place) === 'EROFS';

/** While a file is open for writing, a file system refuses to become read-only: nodes that write briefly let us in. */
async function patiently(attempt: () => Promise<unknown>, limitMs = 3000): Promise<void> {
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

/** The code with which a write of more than one block is refused; undefined where it is not. */
function refusalOf(place: string): string | undefined {
  const file = join(place, `${canary}-trial`);
  try {
    writeFileSync(file, Buffer.alloc(16_384, 1));
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  } finally {
    try {
      rmSync(file, { force: true });
    } catch {
      // A read-only disk has nothing of it to remove.
    }
  }
}

const spell = (refusal: string | undefined): string =>
  refusal === undefined ? 'succeeds' : `is refused with ${refusal}`;

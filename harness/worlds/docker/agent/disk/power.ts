/**
 * Simulates power loss on a node's disk, an ext4 image on a loop device that the engine mounts as a volume. The file
 * system is shut down without flushing and the processes are killed, so unsynced data is lost as on a real machine.
 *
 * A canary file, written without a sync just before the cut, shows whether unsynced data was lost.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';

const imageFolder = '/journal/disks';
/** The canary's file name in the data folder. */
export const canary = '.pitchpole-canary';

export interface LoopDisk {
  readonly image: string;
  readonly device: string;
}

/** The path of a node's disk image. It is known in advance so that it can be journalled before the image is created. */
export const imageOf = (run: string, node: string): string => join(imageFolder, `pitchpole-${run}-${node}.img`);

/** @param files how many files will be copied onto the disk before the node starts */
export async function makeDisk(image: string, megabytes: number, files = 0): Promise<LoopDisk> {
  mkdirSync(imageFolder, { recursive: true });
  await execa('truncate', ['-s', `${megabytes}M`, image]);
  // Lazy initialisation would write to the disk in the background.
  const eagerInit = ['-E', 'lazy_itable_init=0,lazy_journal_init=0'];
  // By default the inode table and the journal grow with the disk and use up space before the node writes anything.
  const smallMetadata = ['-N', String(32_768 + files), '-J', 'size=4'];
  await execa('mkfs.ext4', ['-q', '-F', ...eagerInit, ...smallMetadata, image]);
  // The disk must be as empty as a new volume: otherwise initdb refuses it, and the engine does not copy the image's files to it.
  await execa('debugfs', ['-w', '-R', 'rmdir lost+found', image]);
  const { stdout } = await execa('losetup', ['--find', '--show', image]);
  return { image, device: stdout.trim() };
}

export async function removeDisk(image: string): Promise<void> {
  for (const device of loopDevicesOf(image)) await execa('losetup', ['-d', device]);
  rmSync(image, { force: true });
}

/** The loop devices that are backed by this file. */
export function loopDevicesOf(image: string): string[] {
  return readdirSync('/sys/block')
    .filter((name) => name.startsWith('loop'))
    .filter((name) => {
      try {
        // The kernel reports the path as seen outside this container, so only the file name can be compared.
        const file = readFileSync(`/sys/block/${name}/loop/backing_file`, 'utf8').trim();
        return file.replace(/ \(deleted\)$/, '').endsWith(image.slice(image.lastIndexOf('/')));
      } catch {
        return false;
      }
    })
    .map((name) => `/dev/${name}`);
}

/** @param folder the disk's mount point as the agent sees it, such as `/proc/42/root/data` */
export async function cutPower(folder: string): Promise<void> {
  // A full or read-only disk rejects the canary, but its power can still be cut.
  try {
    writeFileSync(join(folder, canary), 'not synced');
  } catch (error) {
    if (!['ENOSPC', 'EROFS'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
  await execa('perl', [...perlProgram('shut-down'), folder]);
}

/** Whether the file system rejects writes, as it does after a shutdown. */
export function isShutDown(folder: string): boolean {
  try {
    writeFileSync(join(folder, canary), 'again');
    return false;
  } catch {
    return true;
  }
}

/**
 * Waits until the kernel has released the device's file system. Until then, a new mount gets the one that was shut down,
 * and every access fails. The engine's unmount is not enough: a container that is starting has a copy of all mounts.
 *
 * @returns false if it is still in use after `limitMs`
 */
export async function untilReleased(device: string, limitMs: number): Promise<boolean> {
  const deadline = performance.now() + limitMs;
  while (existsSync(`/sys/fs/ext4/${basename(device)}`)) {
    if (performance.now() > deadline) return false;
    await sleep(5);
  }
  return true;
}

export function canaryIsGone(folder: string): boolean {
  try {
    statSync(join(folder, canary));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** Temporary folders that are removed however pitchpole ends, and the user that the servers run as. */
import assert from 'node:assert';
import { randomUUID } from 'node:crypto';
import { accessSync, chownSync, constants, mkdirSync, statfsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

const unprivilegedUser = 65534;

/** The user and group ID to switch to. PostgreSQL refuses to run as root, and neither server needs to. */
export const serverUser: number | undefined = process.getuid?.() === 0 ? unprivilegedUser : undefined;

/** Collects paths until its input closes, which even kill -9 causes. The second try is for a server that was still writing. */
const janitorScript = `
while IFS= read -r path; do set -- "$@" "$path"; done
rm -rf -- "$@" || { sleep 1; rm -rf -- "$@"; }`;

let janitor: Socket | undefined;
let root: string | undefined;
let folderCount = 0;

/** Removes `path` when this thread or process ends. */
export function removeAtEnd(path: string): void {
  // The janitor would take each line for a path of its own.
  assert(!path.includes('\n'), `the temporary folder ${JSON.stringify(path)} has a line break in its path`);
  if (janitor === undefined) {
    const child = execa('/bin/sh', ['-c', janitorScript], {
      stdio: ['pipe', 'ignore', 'ignore'],
      detached: true,
      reject: false,
    });
    child.nodeChildProcess.unref();
    janitor = (child.stdin as Socket).unref();
  }
  janitor.write(`${path}\n`);
}

export function giveToServer(path: string): void {
  if (serverUser !== undefined) chownSync(path, serverUser, serverUser);
}

export function createServerFolder(path: string): void {
  mkdirSync(path, 0o700);
  giveToServer(path);
}

/** A new empty folder that belongs to the servers' user. */
export function createScratchFolder(): string {
  if (root === undefined) {
    const path = join(scratchParent(), `pitchpole-lockstep-${randomUUID()}`);
    removeAtEnd(path);
    createServerFolder(path);
    root = path;
  }
  const folder = join(root, String(++folderCount).padStart(6, '0'));
  createServerFolder(folder);
  return folder;
}

/** Memory is faster than a disk, but a container has only 64 MB of it by default. */
function scratchParent(): string {
  const memory = '/dev/shm';
  if (process.env.TMPDIR) return tmpdir();
  try {
    accessSync(memory, constants.W_OK);
    const { bavail, bsize } = statfsSync(memory);
    return bavail * bsize >= 2 ** 30 ? memory : tmpdir();
  } catch {
    return tmpdir();
  }
}

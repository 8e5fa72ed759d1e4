/**
 * A JVM's interpreter counts the turns of a loop for its compiler. If the loop waits for another thread without a system call,
 * `spins.c` could stop it only after real time. With `-Xbatch`, the loop waits for its compiled code at a fixed count.
 */
import { basename } from 'node:path';
import type { Inode } from '../files/inode.ts';

const flag = '-Xbatch';
/** The launcher of every JDK is a small program that loads this library. */
const launcherLibrary = 'libjli.so';
const maxLauncherSize = 2 ** 20;

/** Adds the flag if the program is `java`. It comes first, so the user's own flags override it. */
export function withJvmFlag(program: Inode, args: readonly string[]): readonly string[] {
  const [name, ...rest] = args;
  // The launcher may execute itself again.
  if (name === undefined || rest.includes(flag) || basename(program.lastPath) !== 'java') return args;
  const isLauncher = Buffer.from(program.read(0, maxLauncherSize)).includes(launcherLibrary);
  return isLauncher ? [name, flag, ...rest] : args;
}

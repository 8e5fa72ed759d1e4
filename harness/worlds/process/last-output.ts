/** Reads the end of a program's log, for messages about its exit. */
import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';

/** The last lines of the log, joined into one. */
export function lastOutput(file: string): string {
  if (!existsSync(file)) return 'none';
  const { size } = statSync(file);
  const length = Math.min(size, 2000);
  if (length === 0) return 'none';
  const bytes = Buffer.alloc(length);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, bytes, 0, length, size - length);
  } finally {
    closeSync(descriptor);
  }
  const lines = bytes.toString('utf8').trim().split('\n').slice(-6);
  return lines.map((line) => line.trim()).join(' | ');
}

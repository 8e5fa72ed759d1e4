/**
 * A node's log file, stored next to the run's history. When it reaches its size limit, the oldest lines are dropped.
 */
import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isDiskFull } from '../../core/util/errors.ts';

export interface NodeLog {
  write(line: string): void;
  /** Merges the rotated part into one file, and ignores further writes. `mask` hides the secrets that were learned late. */
  close(mask: (line: string) => string): void;
}

const defaultMaxBytes = 8 * 1024 * 1024;

/** Keeps its lines in memory until it is closed, because a token is often logged before an answer shows it to be one. */
export function createHeldLog(path: string, maxBytes = defaultMaxBytes): NodeLog {
  const file = createNodeLog(path, maxBytes);
  let older: string[] = [];
  let newer: string[] = [];
  let size = 0;
  return {
    write(line) {
      newer.push(line);
      size += line.length + 1;
      // More is kept than the file takes, so that the file notes what was left out.
      if (size > 2 * maxBytes) [older, newer, size] = [newer, [], 0];
    },
    close(mask) {
      for (const line of [...older, ...newer]) file.write(mask(line));
      file.close(String);
    },
  };
}

/** @param maxBytes the approximate size limit */
export function createNodeLog(path: string, maxBytes = defaultMaxBytes): NodeLog {
  const older = `${path}.older`;
  let size = 0;
  let hasDropped = false;
  let closed = false;
  /** A full disk truncates the log but does not fail the run. */
  const untilFull = (action: () => void): void => {
    try {
      action();
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      closed = true;
    }
  };
  const append = (text: string): void => {
    if (size + text.length > maxBytes / 2 && size > 0) {
      hasDropped ||= existsSync(older);
      renameSync(path, older);
      size = 0;
    }
    appendFileSync(path, text);
    size += text.length;
  };
  const merge = (mask: (line: string) => string): void => {
    const note = hasDropped ? '(earlier lines were left out)\n' : '';
    const parts = [older, path].filter(existsSync).map((file) => readFileSync(file, 'utf8'));
    if (parts.length === 0) return;
    rmSync(older, { force: true });
    writeFileSync(path, note + parts.join('').split('\n').map(mask).join('\n'));
  };
  return {
    write(line) {
      if (!closed) untilFull(() => append(`${line}\n`));
    },
    close(mask) {
      if (closed) return;
      closed = true;
      untilFull(() => merge(mask));
    },
  };
}

/**
 * What a node writes, in a file of its own beside the history of its run.
 *
 * The file has a limit, and it is the oldest lines that go. What a node said last is what one looks for.
 */
import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isDiskFull } from '../../core/util/errors.ts';

export interface NodeLog {
  write(line: string): void;
  /** One file from then on; nothing more is taken. */
  close(): void;
}

/** @param most bytes that are kept, more or less */
export function createNodeLog(path: string, most = 8 * 1024 * 1024): NodeLog {
  const older = `${path}.older`;
  let size = 0;
  let left = false;
  let closed = false;
  /** A full disk costs the rest of the log, and not the run. */
  const untilFull = (action: () => void): void => {
    try {
      action();
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      closed = true;
    }
  };
  const append = (text: string): void => {
    if (size + text.length > most / 2 && size > 0) {
      left ||= existsSync(older);
      renameSync(path, older);
      size = 0;
    }
    appendFileSync(path, text);
    size += text.length;
  };
  const join = (): void => {
    const note = left ? '(earlier lines were left out)\n' : '';
    writeFileSync(path, `${note}${readFileSync(older, 'utf8')}${existsSync(path) ? readFileSync(path, 'utf8') : ''}`);
    rmSync(older);
  };
  return {
    write(line) {
      if (!closed) untilFull(() => append(`${line}\n`));
    },
    close() {
      if (closed) return;
      closed = true;
      if (existsSync(older)) untilFull(join);
    },
  };
}

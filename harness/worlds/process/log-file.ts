/** Reads the log to which a program writes directly, with long lines cut and the secrets of its environment masked. */

import { closeSync, existsSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { createSecrets } from '../../core/secrets/secrets.ts';
import { isDiskFull } from '../../core/util/errors.ts';
import { createLineSplitter } from '../../core/util/lines.ts';
import { learnVariables } from '../../core/util/secrets.ts';

export interface LogReader {
  /** Delivers the lines that were written since the last call. */
  read(): void;
  /** Delivers the rest, including an unfinished line. */
  close(): void;
}

export function openLog(file: string, onLines: (lines: readonly string[]) => void): LogReader {
  const secrets = createSecrets();
  learnVariables(secrets, process.env);
  const descriptor = openSync(file, 'r');
  const [buffer, decoder] = [Buffer.alloc(65_536), new StringDecoder()];
  const lines: string[] = [];
  const splitter = createLineSplitter((line) => lines.push(secrets.mask(line)));
  const read = (): void => {
    for (let size = readSync(descriptor, buffer); size > 0; size = readSync(descriptor, buffer)) {
      splitter.write(decoder.write(buffer.subarray(0, size)));
      onLines(lines.splice(0));
    }
  };
  return {
    read,
    close() {
      read();
      closeSync(descriptor);
      splitter.flush();
      onLines(lines);
    },
  };
}

/** Replaces the log of a program that has ended. It becomes a new file, so that a reader can finish the old one. */
export function maskLog(file: string): void {
  if (!existsSync(file)) return;
  const reader = openLog(file, (lines) => writeSync(descriptor, lines.map((line) => `${line}\n`).join('')));
  rmSync(file);
  const descriptor = openSync(file, 'wx');
  try {
    reader.close();
  } catch (error) {
    // A full disk truncates the log but does not fail the run.
    if (!isDiskFull(error)) throw error;
  } finally {
    closeSync(descriptor);
  }
}

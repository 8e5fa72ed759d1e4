/** Reads and writes files that are named on the command line, with a clear error if that fails. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { noSuch } from '../controller/options/values.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { type Format, formats } from '../harness/histories/formats/detect.ts';
import { historyFileOf } from '../harness/histories/formats/jepsen-store.ts';

/**
 * Resolves a path, which may be a Jepsen store folder, to its history file. A relative path stays relative.
 *
 * @throws HarnessError `bad-input`.
 */
export function historyAt(folder: string, path: string): string {
  const found = historyFileOf(resolve(folder, path));
  return found === resolve(folder, path) ? path : join(path, relative(resolve(folder, path), found));
}

/** @throws HarnessError `bad-input`. */
export function readBytes(folder: string, file: string, hint = 'Give the path of a history.'): Uint8Array {
  try {
    return readFileSync(resolve(folder, file));
  } catch (cause) {
    throw fileError(file, 'read', hint, cause);
  }
}

/** @throws HarnessError `bad-usage`. */
export function writeText(folder: string, file: string, text: string): void {
  try {
    writeFileSync(resolve(folder, file), text);
  } catch (cause) {
    const { message, hint } = fileError(file, 'written', 'Give the path of a file in a folder that exists.', cause);
    throw new HarnessError({ code: 'bad-usage', message, hint, cause });
  }
}

/** Whether two paths lead to the same file or folder, also through links. */
export function isSameFile(folder: string, one: string, other: string): boolean {
  const paths = [resolve(folder, one), resolve(folder, other)].filter((path) => existsSync(path));
  const [a, b] = paths.map((path) => statSync(path, { bigint: true }));
  return b !== undefined && a?.dev === b.dev && a.ino === b.ino;
}

/** Parses `--format`. */
export function formatNamed(name: string): Format {
  const found = formats.find((format) => format === name);
  if (found !== undefined) return found;
  throw noSuch('format', name, formats);
}

function fileError(file: string, verb: string, hint: string, cause: unknown): HarnessError {
  const { code = 'unknown error' } = cause as NodeJS.ErrnoException;
  const reason = code === 'ENOENT' ? 'it does not exist' : code === 'EISDIR' ? 'it is a folder' : code;
  return new HarnessError({ code: 'bad-input', message: `\`${file}\` cannot be ${verb}: ${reason}.`, hint, cause });
}

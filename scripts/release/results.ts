/** The last result of each piece. Each has a file of its own, so the folders of several shards can be copied into one. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Piece } from './pieces.ts';

export interface Result {
  /** A `skipped` piece lacks a tool or data. */
  readonly status: 'passed' | 'failed' | 'skipped';
  readonly reason?: string;
  readonly seconds: number;
  /** Ends in `-dirty` if there were uncommitted changes. */
  readonly commit: string;
}

export const fileOf = (folder: string, { name }: Piece, extension: 'json' | 'log'): string =>
  join(folder, `${name.replaceAll('/', '_')}.${extension}`);

export function readResult(folder: string, piece: Piece): Result | undefined {
  const file = fileOf(folder, piece, 'json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Result) : undefined;
}

export function writeResult(folder: string, piece: Piece, result: Result): void {
  const file = fileOf(folder, piece, 'json');
  // A kill must not leave half a result.
  writeFileSync(`${file}.part`, `${JSON.stringify(result)}\n`);
  renameSync(`${file}.part`, file);
}

export const forgetResult = (folder: string, piece: Piece): void =>
  rmSync(fileOf(folder, piece, 'json'), { force: true });

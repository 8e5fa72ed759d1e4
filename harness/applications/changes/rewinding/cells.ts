/** The text of a row as a JSON list of its cells, and renames in it. */
import { escapeRegExp } from 'es-toolkit';
import type { Row } from './journal.ts';

export type Cell = string | null;

export const cellsOf = ({ text }: Row): readonly Cell[] => JSON.parse(text);

/** Replaces in one pass, and the longest text first. `encodings` are the forms in which the store gives bytes. */
export function replacing(
  renames: ReadonlyMap<string, string>,
  encodings: readonly BufferEncoding[],
): (text: string) => string {
  const encoded = new Map<string, string>();
  for (const [from, to] of renames)
    for (const encoding of from === '' ? [] : encodings)
      encoded.set(Buffer.from(from).toString(encoding), Buffer.from(to).toString(encoding));
  const texts = [...encoded.keys()].sort((a, b) => b.length - a.length);
  const pattern = new RegExp(texts.map(escapeRegExp).join('|'), 'g');
  return (text) => text.replace(pattern, (found) => encoded.get(found) ?? found);
}

export function renamingCells(
  renames: ReadonlyMap<string, string>,
  encodings: readonly BufferEncoding[],
): (row: Row) => string {
  const replace = replacing(renames, encodings);
  return (row) => JSON.stringify(cellsOf(row).map((cell) => cell && replace(cell)));
}

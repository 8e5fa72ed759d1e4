/** Finds the line of the user's files that sets a setting. It may be a flag, a variable or part of a file, so each is read as text. */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { maxBy } from 'es-toolkit';
import { isMap, isNode, LineCounter, parseDocument } from 'yaml';
import type { Place } from '../../core/model/configuration-report.ts';
import type { SystemContainer } from '../../core/model/target.ts';
import { relativePath } from '../../core/util/shell.ts';
import { hostPath, smallFilesAt } from '../../worlds/docker/storage/mounts.ts';
import type { Remedy } from '../family.ts';

interface Line extends Required<Place> {
  readonly text: string;
}

export type Locate = (setting: NonNullable<Remedy['setting']>) => Place | undefined;

/** @param containers those of the database, so that the lines of other services do not count */
export function createLocate(
  composeFiles: readonly string[],
  containers: readonly SystemContainer[],
  folder: string,
): Locate {
  const services = containers.flatMap(({ origin }) => origin?.service ?? []);
  const parts = composeFiles.map((file) => partsOf(file, services));
  const mounted = containers.flatMap(({ mounts = [] }) =>
    mounts.flatMap((mount) => ('from' in mount ? mount.from : 'copy' in mount ? mount.copy : [])),
  );
  const others = [...parts.flatMap(({ envFiles }) => envFiles), ...mounted.map(hostPath).flatMap(smallFilesAt)];
  const lines = [...parts.flatMap((part) => part.lines), ...[...new Set(others)].flatMap(linesOf)];
  return ({ name, value, spellings = [] }) => {
    const names = [name, ...spellings].map((one) => RegExp.escape(plain(one)));
    const mention = new RegExp(`(?<![a-z\\d])(${names.join('|')})(?![a-z\\d_])`);
    const candidates = lines.filter(({ text }) => mention.test(plain(text)));
    const best = maxBy(candidates, ({ text }) => Number(plain(text).includes(plain(value))));
    return best && { file: relativePath(best.file, folder), line: best.line };
  };
}

const plain = (text: string): string => text.toLowerCase().replace(/[-.]/g, '_');

function linesOf(file: string): Line[] {
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.map((text, index) => ({ file, line: index + 1, text: text.replace(/(^|\s)#.*/, '') }));
}

/** The lines of a Compose file without those of other services, and the files with the variables of these. */
function partsOf(file: string, services: readonly string[]): { lines: Line[]; envFiles: string[] } {
  const lineCounter = new LineCounter();
  const document = parseDocument(readFileSync(file, 'utf8'), { lineCounter, merge: true, logLevel: 'silent' });
  const all = document.get('services');
  const foreign = (isMap(all) ? all.items : [])
    .filter(({ key }) => !services.includes(String(key)))
    .flatMap(({ value }) => (isNode(value) && value.range && !('anchor' in value && value.anchor) ? [value.range] : []))
    .map(([start, end]) => ({ from: lineCounter.linePos(start).line, to: lineCounter.linePos(end - 1).line }));
  const written: Record<string, { env_file?: unknown } | null> = document.toJS({ maxAliasCount: -1 })?.services ?? {};
  const envFiles = services
    .flatMap((service) => [written[service]?.env_file ?? []].flat())
    .flatMap((entry) => smallFilesAt(resolve(dirname(file), String(Object(entry).path ?? entry))));
  return {
    lines: linesOf(file).filter(({ line }) => !foreign.some(({ from, to }) => from <= line && line <= to)),
    envFiles,
  };
}

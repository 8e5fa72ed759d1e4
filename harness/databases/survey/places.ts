/** Finds the line of the user's files that sets a setting. It may be a flag, a variable or part of a file, so each is read as text. */
import { readFileSync } from 'node:fs';
import { maxBy } from 'es-toolkit';
import type { Place } from '../../core/model/configuration-report.ts';
import type { SystemContainer } from '../../core/model/target.ts';
import { relativePath } from '../../core/util/shell.ts';
import { hostPath, smallFilesAt } from '../../worlds/docker/storage/mounts.ts';
import type { Remedy } from '../family.ts';
import { partsInEffect } from './compose-parts.ts';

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
  const parts = partsInEffect(composeFiles, services);
  const mounted = containers.flatMap(({ mounts = [] }) =>
    mounts.flatMap((mount) => ('from' in mount ? mount.from : 'copy' in mount ? mount.copy : [])),
  );
  const others = [...parts.flatMap(({ envFiles }) => envFiles), ...mounted.map(hostPath).flatMap(smallFilesAt)];
  const lines = [
    ...parts.flatMap(({ file, text }) => linesOf(file, text)),
    // If a file of settings has one twice, the later line wins.
    ...[...new Set(others)].flatMap((file) => linesOf(file, readFileSync(file, 'utf8')).toReversed()),
  ];
  return ({ name, value, spellings = [] }) => {
    const names = [name, ...spellings].map((one) => RegExp.escape(plain(one)));
    const mention = new RegExp(`(?<![a-z\\d])(${names.join('|')})(?![a-z\\d_])`);
    const candidates = lines.filter(({ text }) => mention.test(plain(text)));
    const best = maxBy(candidates, ({ text }) => Number(plain(text).includes(plain(value))));
    return best && { file: relativePath(best.file, folder), line: best.line };
  };
}

const plain = (text: string): string => text.toLowerCase().replace(/[-.]/g, '_');

const linesOf = (file: string, content: string): Line[] =>
  content.split('\n').map((text, index) => ({ file, line: index + 1, text: text.replace(/(^|\s)#.*/, '') }));

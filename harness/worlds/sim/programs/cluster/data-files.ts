/** Which files of a program a fault may damage. As on containers, they are matched by their path in the data folder. */
import { basename, resolve } from 'node:path';
import type { Corruption } from '../../../../core/faults/faults.ts';
import type { Service } from './service.ts';

export function filesToDamage({ host: { disk, program }, setting }: Service, corruption: Corruption): string[] {
  const pattern = new RegExp(corruption.file ?? '');
  const offset = corruption.kind === 'bit-flip' ? (corruption.byte ?? 0) : 0;
  const files = disk.list().filter((name) => disk.lengthOf(name) > offset);
  if (setting.dataFolder === undefined)
    return files.filter((name) => pattern.test(basename(name)) || pattern.test(name));

  const folder = resolve('/', setting.dataFolder);
  const prefix = `${program.nameOnDisk?.(folder) ?? folder}/`;
  const matching = files.filter((name) => name.startsWith(prefix) && pattern.test(name.slice(prefix.length)));
  // A pattern that was written for the simulator of 0.9.0 may name the whole path.
  return matching.length > 0 ? matching : files.filter((name) => pattern.test(name));
}

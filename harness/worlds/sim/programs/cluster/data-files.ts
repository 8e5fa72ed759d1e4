/** Which files of a program a fault may damage. As on containers, they are matched by their path in the data folder. */
import { basename, resolve } from 'node:path';
import type { Corruption } from '#harness/core/faults/faults';
import type { Service } from './service.ts';

export function filesToDamage(service: Service, corruption: Corruption): string[] {
  const { disk } = service.host;
  const pattern = new RegExp(corruption.file ?? '');
  const offset = corruption.kind === 'bit-flip' ? (corruption.byte ?? 0) : 0;
  const files = disk.list().filter((name) => disk.lengthOf(name) > offset);
  if (service.setting.dataFolder === undefined)
    return files.filter((name) => pattern.test(basename(name)) || pattern.test(name));

  const matching = files.filter((name) => {
    const path = pathInData(service, name);
    return path !== undefined && pattern.test(path);
  });
  // A pattern that was written for the simulator of 0.9.0 may name the whole path.
  return matching.length > 0 ? matching : files.filter((name) => pattern.test(name));
}

/** Empty for the data folder itself, and undefined outside it. Without a data folder, every file counts. */
export function pathInData({ host, setting }: Service, name: string): string | undefined {
  if (setting.dataFolder === undefined) return name;
  const folder = resolve('/', setting.dataFolder);
  const prefix = `${host.program.nameOnDisk?.(folder) ?? folder}/`;
  return `${name}/`.startsWith(prefix) ? name.slice(prefix.length) : undefined;
}

/** Call it after damage. A Node.js program has its other files on the same disk, but only those in the data folder are damaged. */
export function spareOtherFiles(service: Service): void {
  const { disk, spared, program } = service.host;
  for (const name of disk.list()) {
    const content = disk.find(name);
    if (content !== undefined && pathInData(service, name) === undefined)
      spared.spare(content, program.pathOf?.(name) ?? name, false);
  }
}

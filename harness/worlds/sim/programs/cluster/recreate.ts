/** Gives a node that is down the files, and perhaps the address, of a new container. */
import { resolve } from 'node:path';
import { volumesOf } from '#harness/worlds/common/volumes';
import { isWithin } from '../../node/fs/paths.ts';
import type { Service } from './service.ts';

export function recreate({ host, setting }: Service, getsNewAddress: boolean): void {
  const { program, disk, kernel } = host;
  if (getsNewAddress) kernel.internet.changeAddress(host);
  program.recreate?.();
  if (program.pathOf === undefined) return;
  // A Node.js program has all files on one disk.
  const volumes = volumesOf(setting).map((path) => resolve('/', path));
  for (const name of disk.list()) {
    const path = program.pathOf(name);
    if (!volumes.some((volume) => isWithin(path, volume) || isWithin(volume, path))) disk.discard(name);
  }
}
